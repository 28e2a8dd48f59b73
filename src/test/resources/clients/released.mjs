// A program written against the module of version 0.5.0. Its argument selects a part.

import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { Client, call, lock, mirror, update } from 'kadmos-client';

const key = 'released/js', read = async () => (await call('GET', key)).text;

await ({
  async functions() {
    const created = await call('PUT', key, { query: 'ttl=1h', body: gzipSync('40'),
      headers: { 'If-None-Match': '*', 'Content-Encoding': 'gzip' } });
    assert.equal(`"${created.headers.get('Kadmos-Version')}"`, created.headers.get('ETag'));
    assert.deepEqual((await call('GET', key)).bytes, Uint8Array.of(52, 48).buffer);
    assert.equal((await call('GET', 'released/none', { accept: [404] })).status, 404);
    assert.match((await call('GET', '', { query: 'prefix=released/' })).text, /released\/js/);
    await update(key, old => Number(old) + 1);
    assert.equal(await read(), '41');
    await update(key, async old => String(BigInt(old) + 1n));
    assert.equal(await read(), '42');
    await assert.rejects(new Client().update(key, () => Buffer.of(255)), /updateBytes/);
    for (const mistake of [() => {}, old => ({ old }), old => old * undefined]) {
      await assert.rejects(update(key, mistake), /must be/);
    }
    assert.equal(await read(), '42');
    await assert.rejects(call('GET', 'released/none'), { message: /^404 / });
    await assert.rejects(call('GET', 'released/none', { query: 'wait=60', until: Date.now() + 1000, timeout: 1000 }),
      { message: /^timed out/ });
  },
  certificate: () => assert.rejects(mirror('released/').next(), /KADMOS_CA_FILE/),
  async silence() {
    assert.ok(await lock('released/js-lock', 15, (fence, isHeld) => typeof fence === 'bigint' && isHeld()));
  },
})[process.argv[2]]();
