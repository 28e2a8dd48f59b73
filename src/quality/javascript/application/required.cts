import { KadmosError } from 'kadmos-client';

export const RequiredError = KadmosError;
