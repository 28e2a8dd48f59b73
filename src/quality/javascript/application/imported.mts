import assert from 'node:assert';
import { Client, KadmosError, call, lock, mirror, update } from 'kadmos-client';
import { RequiredError } from './required.cjs';

assert.strictEqual(KadmosError, RequiredError);
assert([Client, call, lock, mirror, update].every(each => typeof each === 'function'));
