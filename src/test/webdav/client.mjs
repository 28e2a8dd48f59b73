// Calls every method of the npm package "webdav". Arguments: the URL of the root, and a token.
import assert from "node:assert/strict";
import { text } from "node:stream/consumers";
import { AuthType, createClient } from "webdav";

const [url, password] = process.argv.slice(2);
const client = createClient(url, { username: "any", password, authType: AuthType.Password });
const names = async (folder) => (await client.getDirectoryContents(folder)).map((each) => each.basename).sort();
const read = (file) => client.getFileContents(file, { format: "text" });

assert.equal((await client.stat("/")).type, "directory");
assert.equal((await client.stat("")).type, "directory");
assert.deepEqual(await names("/"), []);
assert.equal((await client.customRequest("", { method: "PROPFIND", url, headers: { Depth: "0" } })).status, 207);
assert.deepEqual((await client.getDAVCompliance("/")).compliance, ["1"]);

await client.createDirectory("/team/a/b", { recursive: true });
const file = "/team/a/ü #1?.txt";
assert.equal(await client.putFileContents(file, "hello"), true);
assert.equal(await client.putFileContents(file, "other", { overwrite: false }), false);
assert.equal(await read(file), "hello");
assert.equal((await client.stat(file)).size, 5);
assert.equal(await text(client.createReadStream(file, { range: { start: 1, end: 3 } })), "ell");
await new Promise((done, failed) =>
  client.createWriteStream("/team/a/large", {}, done).on("error", failed).end("x".repeat(3_000_000)));
assert.equal((await read("/team/a/large")).length, 3_000_000);
assert.deepEqual(await names("/"), ["team"]);
assert.deepEqual(await names("/team/a"), ["b", "large", "ü #1?.txt"]);

await client.copyFile(file, "/team/copy");
await assert.rejects(client.moveFile("/team/a/large", "/team/copy", { overwrite: false }), { status: 412 });
await client.moveFile("/team/a", "/team/moved");
assert.equal(await client.exists("/team/a"), false);
assert.equal(await read("/team/moved/ü #1?.txt"), "hello");
await client.deleteFile("/team/moved");
assert.deepEqual(await names("/team"), ["copy"]);

// What Kadmos does not offer fails, and changes nothing.
assert.equal(await client.getQuota(), null);
await assert.rejects(client.getDirectoryContents("/team", { deep: true }), { status: 403 });
await assert.rejects(client.lock("/team/copy"), { status: 405 });
await assert.rejects(client.unlock("/team/copy", "token"), { status: 405 });
await assert.rejects(client.search("/team", { data: "<a/>" }), { status: 405 });
await assert.rejects(client.partialUpdateFileContents("/team/copy", 0, 0, "x"), /Not supported/);
assert.equal(await read("/team/copy"), "hello");

const challenged = createClient(url, { username: "any", password, authType: AuthType.Auto });
assert.equal(await challenged.exists("/team/copy"), true);
