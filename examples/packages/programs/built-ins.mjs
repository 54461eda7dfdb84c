// Node's own modules and globals. Each line has to be the same in Node and in the simulator, on every supported version.
import assert from "node:assert";
import { AsyncLocalStorage } from "node:async_hooks";
import crypto from "node:crypto";
import diagnostics from "node:diagnostics_channel";
import dns from "node:dns";
import { EventEmitter, on, once } from "node:events";
import fs from "node:fs";
import http from "node:http";
import net from "node:net";
import { tmpdir } from "node:os";
import readline from "node:readline";
import stream from "node:stream";
import consumers from "node:stream/consumers";
import timers from "node:timers/promises";
import util from "node:util";
import zlib from "node:zlib";

const { promises: files } = fs;
const root = fs.mkdtempSync(`${tmpdir()}/built-ins-`);
const codeOf = async (act) => {
  try {
    await act();
    return "no error";
  } catch (error) {
    return error.code ?? error.name;
  }
};
const isNow = (ms) => Math.abs(ms - Date.now()) < 5000;
const list = (path) => fs.readdirSync(path, { recursive: true }).sort();
function makeTree(name) {
  fs.mkdirSync(`${root}/${name}/a/b`, { recursive: true });
  for (const file of ["top", "a/b/deep"]) fs.writeFileSync(`${root}/${name}/${file}`, file);
  return `${root}/${name}`;
}
async function serve(handle, use) {
  const server = http.createServer(handle).listen(0, "127.0.0.1");
  await once(server, "listening");
  try {
    return await use(`http://127.0.0.1:${server.address().port}`);
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

const checks = {
  "equal values": () =>
    [
      [[1], [1]],
      [[1], [2]],
      [Object.assign([1], { more: 1 }), [1]],
      [Buffer.from("a"), Buffer.from("a")],
      [Buffer.from("a"), Buffer.from("b")],
      [new Float64Array([1]), new Float64Array([2])],
      [new Uint8Array([1]).buffer, new Uint8Array([2]).buffer],
      [new Map([[1, [new Set([2])]]]), new Map([[1, [new Set([2])]]])],
      [new Date(1), new Date(2)],
      [new URL("http://a"), new URL("http://b")],
      [new Error("a"), new Error("a")],
    ].map(([left, right]) => util.isDeepStrictEqual(left, right)),
  "failed assertions": () =>
    Promise.all(
      [
        () => assert.deepStrictEqual([1], [1]),
        () => assert.deepStrictEqual({ a: [1] }, { a: [2] }),
        () => assert.deepEqual([1], ["1"]),
        () => assert.strictEqual("a", "b"),
        () => assert.ok(false),
        () => assert(0),
        () => assert.throws(() => JSON.parse("{"), SyntaxError),
        () => assert.rejects(Promise.resolve()),
        () => assert.match("a", /b/),
        () => assert.partialDeepStrictEqual?.([1, 2], [3]),
      ].map(codeOf),
    ),
  "errors of the library": () =>
    Promise.all(
      [
        () => fs.readFileSync(),
        () => setTimeout(),
        () => new EventEmitter().emit("error", 1),
        () => net.connect(-1),
      ].map(codeOf),
    ),
  structuredClone() {
    const value = { list: [new Date(1), /a/], map: new Map([[{}, new Set([[]])]]), error: new RangeError("a") };
    return [util.isDeepStrictEqual(structuredClone(value), value), structuredClone(value).map instanceof Map];
  },
  util: () => [
    util.inspect(new Map([[1, { a: [1n] }]])),
    util.parseArgs({ args: ["-v"], options: { v: { type: "boolean", short: "v" } } }).values,
    util.parseEnv("A=1"),
    util.getSystemErrorName(-2),
    String(new util.MIMEType("text/html;a=b")),
    new util.TextDecoder().decode(new util.TextEncoder().encode("ä")),
    util.styleText("red", "a", { validateStream: false }),
    util.deprecate(() => 1, "old")(),
  ],
  async clocks() {
    await timers.setTimeout(5);
    const format = new Intl.DateTimeFormat("en", { dateStyle: "short" });
    return [
      isNow(Date.parse(Date())),
      format.format() === format.format(new Date()),
      format.formatToParts().length,
      globalThis.Temporal && isNow(Temporal.Now.instant().epochMilliseconds),
      globalThis.Temporal && Temporal.Now.plainDateISO("UTC").year === new Date().getUTCFullYear(),
      crypto.randomUUIDv7 && isNow(Number.parseInt(crypto.randomUUIDv7().replace("-", "").slice(0, 12), 16)),
      crypto.randomUUIDv7?.()[14],
      new (class extends Date {})(5).getTime(),
    ];
  },
  globals: () => [
    globalThis.navigator?.userAgent,
    globalThis.URLPattern && new URLPattern({ pathname: "/a/:id" }).exec("http://h/a/7").pathname.groups,
    new MessageEvent("message", { data: 1 }).data,
    new CustomEvent("a", { detail: 1 }).detail,
    typeof PerformanceObserver,
    typeof ReadableStreamDefaultReader,
    dns.NOTFOUND,
  ],
  async BroadcastChannel() {
    const channels = ["a", "a", "b"].map((name) => new BroadcastChannel(name));
    const heard = [];
    for (const [i, channel] of channels.entries()) channel.onmessage = ({ data }) => heard.push([i, data]);
    channels[0].postMessage({ a: 1 });
    await once(channels[1], "message");
    await timers.setTimeout(5);
    for (const channel of channels) channel.close();
    return heard;
  },
  async compression() {
    const web = stream.Readable.toWeb(stream.Readable.from([Buffer.from("text")]));
    const back = web.pipeThrough(new CompressionStream("gzip")).pipeThrough(new DecompressionStream("gzip"));
    return [
      await consumers.text(back),
      String(await util.promisify(zlib.brotliDecompress)(zlib.brotliCompressSync("a"))),
      zlib.zstdCompress && String(zlib.zstdDecompressSync(await util.promisify(zlib.zstdCompress)("a"))),
    ];
  },
  async process() {
    fs.writeFileSync(`${root}/env`, 'FROM_FILE="a b"\nKEPT=new\n');
    process.env.KEPT = "old";
    process.loadEnvFile(`${root}/env`);
    return [
      process.env.FROM_FILE,
      process.env.KEPT,
      process.getBuiltinModule("node:fs").readFileSync === fs.readFileSync,
      process.getBuiltinModule("nothing"),
      (await import("node:path")).join("a", "b"),
      typeof (await import("node:console")).Console,
    ];
  },
  async "whole files"() {
    await files.writeFile(`${root}/file`, "a".repeat(600_000));
    await files.appendFile(`${root}/file`, "b");
    await util.promisify(fs.writeFile)(`${root}/other`, "c");
    await files.writeFile(`${root}/empty`, "", { flush: true });
    return [
      (await files.readFile(`${root}/file`)).length,
      await util.promisify(fs.readFile)(`${root}/other`, "utf8"),
      await files.readFile(`${root}/empty`, "utf8"),
      await codeOf(() => files.readFile(`${root}/none`)),
      await codeOf(() => files.readFile(root)),
      await codeOf(() => files.writeFile(`${root}/file`, "", { flag: "wx" })),
      await codeOf(() => files.stat(`${root}/none`, { throwIfNoEntry: false })),
    ];
  },
  async "open files"() {
    const handle = await files.open(`${root}/log`, "a+");
    await handle.write("one\ntwo\n");
    await handle.sync();
    const { size } = await handle.stat();
    await handle.close();
    await stream.promises.pipeline(fs.createReadStream(`${root}/log`), fs.createWriteStream(`${root}/copy`));
    const lines = [];
    for await (const line of readline.createInterface({ input: fs.createReadStream(`${root}/copy`) })) lines.push(line);
    return [size, lines];
  },
  async "listing trees"() {
    const tree = makeTree("listed");
    const entries = await files.readdir(tree, { recursive: true, withFileTypes: true });
    const opened = [];
    for await (const { name } of await files.opendir(tree)) opened.push(name);
    const found = entries.map((entry) => `${entry.parentPath.slice(tree.length)}/${entry.name} ${entry.isFile()}`);
    return [list(tree), found.sort(), opened.sort(), fs.globSync?.("**/deep", { cwd: tree })];
  },
  async "copying and removing trees"() {
    const tree = makeTree("tree");
    fs.cpSync(tree, `${root}/first`, { recursive: true });
    await files.cp(tree, `${root}/second`, { recursive: true });
    fs.cpSync(`${tree}/top`, `${root}/first/a/b/deep`);
    const copies = [list(`${root}/first`), list(`${root}/second`), fs.readFileSync(`${root}/first/a/b/deep`, "utf8")];
    const refused = await codeOf(() => fs.cpSync(tree, `${root}/third`));
    fs.rmSync(`${root}/first`, { recursive: true });
    await files.rm(`${root}/second`, { recursive: true });
    fs.rmSync(`${tree}/top`);
    fs.rmSync(`${tree}/none`, { force: true });
    return [copies, refused, ["first", "second", "tree/top"].map((path) => fs.existsSync(`${root}/${path}`))];
  },
  async streams() {
    const doubled = stream.Readable.from([1, 2]).map((n) => String(2 * n));
    const own = Object.assign(new stream.PassThrough(), { map: "its own" });
    const composed = stream.compose(new stream.PassThrough(), new stream.PassThrough());
    return [await consumers.text(doubled.pipe(composed)), own.map, typeof new stream.PassThrough().map];
  },
  async events() {
    const emitter = new EventEmitter();
    setImmediate(() => emitter.emit("a", 1));
    const seen = [(await on(emitter, "a").next()).value];
    diagnostics.subscribe("channel", (message) => seen.push(message));
    diagnostics.channel("channel").publish(2);
    const signal = AbortSignal.any([AbortSignal.timeout(5)]);
    return [seen, await codeOf(() => timers.setTimeout(200, null, { signal }))];
  },
  http() {
    const storage = new AsyncLocalStorage();
    const handle = (request, response) =>
      storage.run(request.url, async () => {
        const body = await consumers.text(request);
        await files.stat(root);
        response.setHeader("set-cookie", ["a=1", "b=2"]).end(`${storage.getStore()} ${body}`);
      });
    return serve(handle, async (url) => {
      const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
      const get = async (path) => consumers.text((await once(http.get(url + path, { agent }), "response"))[0]);
      const response = await fetch(`${url}/c`, { method: "POST", body: JSON.stringify({ a: 1 }) });
      const head = await fetch(url, { method: "HEAD" });
      const answers = [await Promise.all([get("/a"), get("/b")]), await response.text()];
      return [answers, response.headers.getSetCookie(), head.status, await Response.json([1]).clone().json()];
    });
  },
  "masks of WebSocket"() {
    const bytes = Buffer.from("masked");
    http.websocketUnmask?.(bytes, Buffer.from([1, 2, 3, 4]));
    return bytes.toString("hex");
  },
  async "bodies of fetch"() {
    const handle = (_request, response) => response.write("begun");
    return serve(handle, async (url) => {
      const reader = (await fetch(url)).body.getReader({ mode: "byob" });
      const { value } = await reader.read(new Uint8Array(8));
      reader.releaseLock();
      await (await fetch(url)).body.cancel();
      const aborted = await fetch(url, { signal: AbortSignal.timeout(500) });
      return [Buffer.from(value).toString(), await codeOf(() => aborted.text())];
    });
  },
  async sockets() {
    const server = net.createServer((socket) => socket.pipe(socket)).listen(0);
    await once(server, "listening");
    const { port } = server.address();
    const socket = net.connect({ port, host: "localhost", family: 4, noDelay: true, keepAlive: true });
    const echoed = await consumers.text(socket.setTimeout(1000).end("echo"));
    await once(server.close(), "close");
    return [echoed, net.isIPv6("::1"), await codeOf(() => once(net.connect(port, "127.0.0.1"), "connect"))];
  },
};

for (const [name, check] of Object.entries(checks)) {
  try {
    console.log(`${name}: ${JSON.stringify(await check())}`);
  } catch (error) {
    console.log(`${name}: ${error.stack}`);
    process.exitCode = 1;
  }
}
fs.rmSync(root, { recursive: true });
process.exit();
