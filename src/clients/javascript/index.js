export { Client } from './lib/client.js';
export { KadmosError } from './lib/errors.js';
export { call, lock, mirror, update } from './lib/functions.js';
