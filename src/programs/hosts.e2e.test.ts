import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers";
import { afterAll, expect, test } from "vitest";
import { campaign } from "../api/invariants/testdata/campaign.ts";
import { eventually } from "../api/properties.ts";
import { runScenario } from "../engine/harness/run/run.ts";
import { decode } from "../engine/harness/suite/schema.ts";
import type { AnySuite } from "../engine/harness/suite/suite.ts";
import { keyValueOptions } from "./clients/key-value.ts";
import { programSuite } from "./index.ts";
import type { ProgramSimulation } from "./program.ts";

const folder = mkdtempSync(join(tmpdir(), "seatrial-hosts-"));
afterAll(() => rmSync(folder, { recursive: true }));
let count = 0;

/** Runs a program on three hosts, and returns the result with the final exports of each host. */
function run(source: string, options: Partial<ProgramSimulation>, more: object = {}) {
  const program = join(folder, `program-${count++}.cjs`);
  writeFileSync(program, source);
  let exports: unknown[] = [];
  const keeps = eventually("exports are kept", (hosts) => {
    exports = hosts.map(({ state }) => (state as { exports: unknown }).exports);
    return true;
  });
  const suite: AnySuite = programSuite("hosts", { program, nodes: 3, properties: [keeps as never], ...options });
  const result = runScenario(suite, decode(suite.schema, { suite: "hosts", phases: { chaosMs: 3000 }, ...more }, "it"));
  return { ...result, exports };
}

test("arguments and variables differ by host", () => {
  const { exports } = run("exports.line = [...process.argv.slice(2), process.env.ID].join()", {
    args: (host) => [host, "$(HOSTNAME):$(HOST_NUMBER)", "$(OTHER)"],
    env: { ID: "id-$(HOST_NUMBER)" },
    hosts: { n2: { args: ["own"] }, n3: { env: { ID: "third" } } },
  });
  expect(exports).toEqual([
    { line: "n1,n1:1,$(OTHER),id-1" },
    { line: "own,id-2" },
    { line: "n3,n3:3,$(OTHER),third" },
  ]);
});

test.each([
  [{ hosts: { n4: {} } }, "hosts: expected one of n1, n2, n3, not n4"],
  [{ port: () => 0 }, 'port("n1"): expected a port'],
  [{ localhost: ["n4"] }, "is no service with a port, and none of the hosts"],
])("%j is refused", (options, message) => {
  expect(() => run("", options)).toThrow(message);
});

test("hosts may start in order, before the first fault", () => {
  const source = 'exports.second = Math.round(Date.now() / 1000) % 3600; require("net").createServer().listen(80)';
  const faults = [{ kind: "kill", target: "n1", atMs: 1000, downMs: 1000 }];
  expect(run(source, { startInOrder: true }, { faults }).exports).toEqual([
    { second: 17 },
    { second: 5 },
    { second: 10 },
  ]);
});

const ON_LOCALHOST = `
const [net, dgram, n] = [require("net"), require("dgram"), Number(process.argv[2])];
const heard = (exports.heard = new Set());
net.createServer((peer) => peer.on("error", () => {}).end("tcp " + n)).listen(4000 + n);
require("http").createServer((_, response) => response.end("ok")).listen(3000 + n);
const socket = dgram.createSocket("udp4").on("message", (text) => heard.add(String(text))).bind(5000 + n);
setInterval(() => {
  for (const port of [4000 + (n % 3) + 1, 4009])
    net.connect(port).on("data", (text) => heard.add(String(text))).on("error", ({ code }) => heard.add(code));
  socket.send("udp " + n, 5000 + (n % 3) + 1, "127.0.0.1");
}, 1000);`;

test("a port of localhost leads to the host that listens there", () => {
  const options = { args: ["$(HOST_NUMBER)"], localhost: ["n1", "n2", "n3"] };
  const heard = (own = options) => (run(ON_LOCALHOST, own).exports[0] as { heard: string[] }).heard.toSorted();
  expect(heard()).toEqual(["ECONNREFUSED", "tcp 2", "udp 3"]);
  expect(heard({ ...options, localhost: [] })).toEqual(["ECONNREFUSED"]);
});

test("requests go to each host's own port, and a program with several ports gets a hint", () => {
  const options = { args: ["$(HOST_NUMBER)"], request: () => ({ path: "/" }) };
  const workload = [{ kind: "request", atMs: 500, to: "n2", n: 0 }];
  expect(run(ON_LOCALHOST, options).remarks).toContain(
    "the program listens on the ports 4002 and 3002, and requests go to the first; the option port chooses another",
  );
  const { clients, remarks } = run(ON_LOCALHOST, { ...options, port: (host) => 3000 + Number(host[1]) }, { workload });
  expect(JSON.stringify(clients)).toContain('"200":1');
  expect(String(remarks)).not.toContain("listens on the ports");
});

test("a peer's connection to a port on localhost is reported as an unmet obligation", () => {
  const source = `const net = require("net");
    net.createServer().listen(80, "127.0.0.1");
    if (process.env.HOSTNAME === "n2") setTimeout(() => net.connect(80, "n1").on("error", () => {}), 100);`;
  expect(run(source, { nodes: 2 }).obligations).toEqual({ "port/reachable n1:80": 0 });
});

test("a remark names the hosts that a program looks up in vain", () => {
  const source = `require("net").createServer().listen(80);
    for (const host of ["n1", "localhost", "10.9.9.9", "api.example.com", "node-2"]) require("net").connect(80, host).on("error", () => {});`;
  expect(run(source, {}).remarks).toEqual([expect.stringMatching(/^lookups of node-2 fail/)]);
});

test.each([
  [["node-2"], 3, { "host/reached": 0 }],
  [["node-2", "n2"], 3, { "host/reached": 1 }],
  [["node-2"], 1, undefined],
  [["api.example.com"], 3, undefined],
])("programs that connect to %j on %i hosts have the obligations %j", (peers, nodes, expected) => {
  const source = `require("net").createServer().listen(80);
    for (const host of ${JSON.stringify(peers)}) require("net").connect(80, host).on("error", () => {});`;
  // After a power failure the host sends `gone` to its peers, which must not count as contact.
  const faults = [{ kind: "crash", atMs: 1000, target: "n1", downMs: 100 }];
  expect(run(source, { nodes }, { faults }).obligations).toEqual(expected);
});

test("a failed lookup is remembered after a restart", () => {
  const source = `if (!require("fs").existsSync("started")) require("dns").lookup("cache", () => {});
    require("fs").writeFileSync("started", "");
    setInterval(() => {}, 1000);`;
  const faults = [{ kind: "kill", atMs: 1000, target: "n1", downMs: 100 }];
  expect(run(source, { nodes: 1 }, { faults }).remarks).toEqual([expect.stringMatching(/^lookups of cache fail/)]);
});

test("time passes while a program calls itself until a deadline", () => {
  const source = `const net = require("net");
    net.createServer((socket) => socket.pipe(socket)).listen(80);
    const deadline = Date.now() + 400;
    const socket = net.connect(80, "localhost", () => socket.write("?"));
    socket.on("data", () => (Date.now() < deadline ? socket.write("?") : (exports.hasEnded = true)));`;
  const { verdict, exports, remarks } = run(source, { nodes: 1 });
  expect([verdict, exports]).toEqual([{ kind: "holds" }, [{ hasEnded: true }]]);
  expect(remarks).toEqual([expect.stringContaining("in a loop without a timer")]);
});

test("clients do not use the functions that a program has replaced", () => {
  const source = `
    const [net, http] = [require("net"), require("http")];
    net.createConnection = net.connect = http.request = () => { throw new Error("replaced"); };
    http.createServer((_, response) => response.end("ok")).listen(80);`;
  const workload = [{ kind: "request", atMs: 500, to: "n1", n: 0 }];
  expect(JSON.stringify(run(source, { request: () => ({}) }, { workload }).clients)).toContain('"200":1');
});

test.each([
  ["none", {}, /^$/],
  ["in-memory", { linearizable: false }, /^last-write-survives .* is lost, though n1 acknowledged it/],
  ["stale", {}, /^linearizable /],
  ["quiet-refusal", { linearizable: false }, /^last-write-survives .* though n[23] acknowledged it/],
  ["quiet-refusal", { refusal: "try again" }, /^$/],
  ["shows-previous", {}, /^\S+ is not decided: the answer to a read has several written values/],
  ["shows-previous", { valuePattern: '"bytes":"[^"]*"' }, /^$/],
  ["silent", {}, /n2 answers no read after the faults/],
  ["silent", { refusal: "busy" }, /^$/],
  ["none", { acknowledgement: "never", linearizable: false }, /^unreached: last-write-survives$/],
  [
    "none",
    { write: { method: "PUT", path: "/$(KEY)?ignored=$(VALUE)" } },
    /^(?!.*(is lost|linearizable \w)).*no read has returned a written value/,
  ],
])("a key-value server with the bug %s and %j", async (bug, more, problem) => {
  const api = { write: { method: "PUT", path: "/$(KEY)", body: "a_$(VALUE)" }, read: { path: "/$(KEY)" }, ...more };
  const program = new URL("./clients/testdata/table.ts", import.meta.url);
  const suite = programSuite("table", { program, nodes: 2, args: [bug], ...keyValueOptions(api) });
  const { problems } = await new Promise<ReturnType<typeof campaign>>((resolve) =>
    setImmediate(() => resolve(campaign(suite, bug === "in-memory" || bug === "stale" ? 40 : 6))),
  );
  expect(problems.join()).toMatch(problem);
});

test("exports lack the internals of sockets and timers", () => {
  const source = `const net = require("net");
    exports.all = [setTimeout(() => {}, 1e6), net.createServer(), Object.assign(new net.Socket(), { user: { id: 7 } })];`;
  const light = JSON.stringify(run(source, { nodes: 1 }).exports);
  expect(light).not.toMatch(/_idleNext|_readableState|_handle/);
  expect(light).toContain('"user":{"id":7}');
});

test("a large export is named", () => {
  expect(JSON.stringify(run("exports.table = Array(20000).fill(1)", { nodes: 1 }))).toContain("large export table");
});
