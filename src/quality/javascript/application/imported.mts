import assert from 'node:assert';
import { Client, KadmosError } from 'kadmos-client';
import { RequiredError } from './required.cjs';

assert.strictEqual(KadmosError, RequiredError);
assert.strictEqual(typeof Client, 'function');
