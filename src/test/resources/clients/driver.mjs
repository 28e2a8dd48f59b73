// Runs the commands of ClientDriver with the JavaScript client.

import { createHash } from 'node:crypto';
import { createInterface } from 'node:readline';
import { inspect } from 'node:util';
import { Client, KadmosError } from 'kadmos-client';

const newClient = () => new Client({ retryFor: Number(process.env.RETRY_FOR), tokenFile: process.env.TOKEN_FILE });
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const input = async () => (await lines.next()).value;
const show = entry => !entry ? 'absent' : entry.hasValue ? entry.text : 'omitted';
const showAll = state => [...state].map(([key, entry]) => `${key}=${show(entry)}`).join(' ');
const hex = bytes => Buffer.from(bytes).toString('hex');
const describe = entry => [entry.etag, entry.contentType, entry.contentEncoding, entry.text.length,
  createHash('sha256').update(entry.value).digest('hex')].join(' ');
let db = newClient(), copy, latest, started;

async function serve(guard) {
  for (let line; (line = await input()) !== 'unlock';) {
    try {
      console.log(`${await run(guard, ...line.split(' ').map(word => word === '-' ? undefined : word))}`);
    } catch (error) {
      if (!(error instanceof KadmosError)) throw error;
      console.log(`error ${error.status} ${error.type || '-'} ${error.outcomeUnknown} ${error.message}`);
    }
  }
}

const run = (guard, command, key, a, b) => ({
  'get': async () => show(await db.get(key)),
  'get-hex': async () => hex((await db.get(key)).value),
  'put': () => db.put(key, a, b && { ifMatch: b }),
  'put-hex': () => db.put(key, Buffer.from(a, 'hex'), { ttl: 3600, contentType: b }),
  'create': () => db.put(key, a, { ifAbsent: true }),
  'delete': () => db.delete(key, a && { ifMatch: a }).then(() => 'ok'),
  'add': () => db.add(key, BigInt(a), { initialTtl: 3600 }),
  'keys': () => join(db.keys(key, { after: a, before: b }), String),
  'list': () => join(db.list(key, { after: a, before: b }), show),
  'append': () => db.update(key, async (old = '') => old + a),
  'append-hex': () => db.updateBytes(key, old => Buffer.from(hex(old) + a, 'hex')).then(hex),
  'return-nothing': () => db.update(key, () => {}),
  'move': async () => (await db.updateAll([key, a], async values => {
    await null;
    values.set(a, (values.get(a) ?? '') + values.get(key)).delete(key);
  }, guard && { guard })).get(a),
  'transact': async () => join(
    await db.transact([{ check: b, ifAbsent: true }, { put: key, value: a }, { get: key }, { get: b }],
      guard && { guard }), show),
  'put-unchanged': async () => {
    const entry = await db.get(key);
    return db.put(key, a, { ifMatch: entry?.etag, ifAbsent: !entry });
  },
  'accepted-empty-options': async () => (await Promise.all([
    () => db.put(key, 'x', { ifMatch: undefined }),
    () => db.put(key, 'x', { ifMatch: null }),
    () => db.put(key, 'x', { ifMatch: '' }),
    () => db.put(key, 'x', { ttl: undefined }),
    () => db.delete(key, { ifMatch: undefined }),
    () => db.add(key, 1, { initialTtl: undefined }),
    () => db.transact([{ put: key, value: 'x', ifMatch: undefined }]),
    () => db.transact([{ put: key, value: 'x', ttl: undefined }]),
    () => db.transact([{ delete: key, ifMatch: undefined }]),
    () => db.transact([{ delete: key }], { guard: undefined }),
    () => db.updateAll([key], values => values.clear(), { guard: undefined }),
    () => db.lock(`${key}-lock`, undefined, () => {}),
    () => db.keys(undefined).next(),
    () => db.list(undefined).next(),
    () => db.snapshot(undefined),
    () => db.snapshots(undefined).next(),
    () => db.mirror(undefined).next(),
  ].map((call, index) => Promise.resolve().then(call)
    .then(() => [index], error => error.status === 0 && /must/.test(error.message) ? [] : [index]))))
    .flat().join(' ') || 'none',
  'lock': () => lock(key, Number(a), b),
  'lock-with': () => lock(key, 3600, b, a),
  'update-lock': () => guard.update(key).then(() => 'ok'),
  'lock-value': async () => (await db.get(key)).lockValue ?? 'none',
  'lock-values': () => join(db.list(key), entry => entry.lockValue ?? 'none'),
  'held': () => guard.isHeld(),
  'busy': () => {
    for (const end = Date.now() + key * 1000; Date.now() < end;);
    return 'ok';
  },
  'lock-until-interrupt': () => {
    const stop = new AbortController();
    input().then(() => stop.abort());
    return db.lock(key, 3600, () => 'acquired', { signal: stop.signal })
      .catch(error => error === stop.signal.reason ? 'interrupted' : Promise.reject(error));
  },
  'mirror': async () => {
    copy = db.mirror(key);
    latest = (await copy.next()).value;
    return latest.size;
  },
  'await': async () => {
    while (show(latest.get(key)) !== a) latest = (await copy.next()).value;
    return a;
  },
  'await-empty': async () => {
    while (latest.size > 0) latest = (await copy.next()).value;
    return 'ok';
  },
  'peek': () => show(latest.get(key)),
  'next': async () => show((await copy.next()).value.get(key)),
  'close-mirror': async () => {
    setTimeout(() => copy.close(), 200);
    for await (latest of copy);
    return 'ok';
  },
  'snapshot': () => db.snapshot(key).then(showAll),
  'snapshots': async () => showAll((await (copy = db.snapshots(key)).next()).value),
  'next-snapshot': async () => showAll((await copy.next()).value),
  'close-snapshots': async () => {
    setTimeout(() => copy.close(), 200);
    return (await copy.next()).done ? 'ok' : 'changed';
  },
  'describe': () => db.get(key).then(describe),
  'describe-list': () => join(db.list(key), describe),
  'describe-snapshot': async () => describe((await db.snapshot(key)).get(key)),
  'describe-snapshots': async () => {
    for await (const state of db.snapshots(key)) return describe(state.get(key));
  },
  'print': async () => inspect(await db.get(key), { breakLength: Infinity, compact: true }),
  'start-puts': () => start(a, index => db.put(key + index, 'v')),
  'start-adds': () => start(a, () => db.add(key, 1)),
  'new-client': () => {
    db = newClient();
    return 'ok';
  },
  'start-locks': () => start(a, () => db.lock(key, 3600, () => {})),
  'join': async () => (await started).filter(call => call.status === 'fulfilled').length,
})[command]();

function start(length, call) {
  started = Promise.allSettled(Array.from({ length }, (_, index) => call(index)));
  return 'ok';
}

const lock = (key, ttl, wait, value) => db.lock(key, ttl, held => {
  console.log(`${held.fence}`);
  return serve(held);
}, { wait: wait && Number(wait), value }).then(() => 'ok', error => error.status === 423 ? 'taken' : Promise.reject(error));

async function join(items, format) {
  const texts = [];
  for await (const item of items) texts.push(format(item));
  return texts.join(' ');
}

await serve();
