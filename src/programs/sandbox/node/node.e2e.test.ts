import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import v8 from "node:v8";
import vm from "node:vm";
import { afterAll, describe, expect, test, vi } from "vitest";
import type { ProcessId } from "../../../../models/kernel/index.ts";
import { createSuite } from "../../../api/simulate.ts";
import { FAULT_KINDS } from "../../../engine/simulator/faults.ts";
import { EVEN_NETWORK } from "../../../engine/simulator/testing.ts";
import { World } from "../../../engine/simulator/world.ts";
import { programSuiteDefinition } from "../../program.ts";
import { bundleProgram } from "./bundle.ts";
import { type ProgramTypes, realmOfState } from "./machine.ts";
import { runStandalone } from "./standalone.ts";

const directory = mkdtempSync(join(tmpdir(), "seatrial-host-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
let files = 0;

/** Programs on hosts of their own, and everything that they print. */
function start(source: string, nodes = 1, seed = 1) {
  const program = join(directory, `program-${++files}.ts`);
  writeFileSync(program, source);
  const suite = createSuite("host", programSuiteDefinition({ program, nodes, properties: [] }));
  const system = suite.system({ seed } as never);
  const world = new World<ProgramTypes>(system, {
    seed: 1,
    network: EVEN_NETWORK,
    disk: { syncMinUs: 1000, syncJitterUs: 0, tailDoublingsMax: 0 },
    clock: { driftMax: 0, skewMaxUs: 0 },
    faultKinds: FAULT_KINDS,
  });
  const printed: string[] = [];
  const answers: unknown[] = [];
  const take = (id: ProcessId, lines: readonly string[]) => printed.push(...lines.map((line) => `${id}: ${line}`));
  world.observe([
    {
      onBoot: ({ id, state }) => void take(id, state.printed),
      onStep: ({ id }, _before, { printed: lines }) => void take(id, lines),
      onReply: (_process, _id, response) => void answers.push(response),
    },
  ]);
  world.start();
  return { world, printed, answers };
}

test("a connection to a program that has ended is refused, if only after a partition", () => {
  const { world, printed } = start(
    `import { connect } from "node:net";
     import { hostname } from "node:os";
     const ask = () => connect(80, "n2").on("error", ({ code }) => console.log(code));
     if (hostname() === "n1") setTimeout(ask, 100);`,
    2,
  );
  world.run(50_000);
  world.kill("n2");
  const links = [world.link("n1", "n2"), world.link("n2", "n1")];
  for (const link of links) link.cuts++;
  world.run(1_000_000);
  expect(printed).toEqual([]);
  for (const link of links) {
    link.cuts--;
    world.network.release(link);
  }
  world.run(2_000_000);
  expect(printed).toEqual(["n1: ECONNREFUSED"]);
});

describe("a program", () => {
  test("has virtual time, and its callbacks come in the order of Node's event loop", () => {
    const { world, printed } = start(`
      const started = Date.now();
      setTimeout(() => console.log("timeout", Date.now() - started), 50);
      setImmediate(() => console.log("immediate"));
      process.nextTick(() => console.log("tick"));
      Promise.resolve().then(() => console.log("promise"));
      console.log("main");
    `);
    world.run(100_000);
    expect(printed).toEqual(["n1: main", "n1: tick", "n1: promise", "n1: immediate", "n1: timeout 50"]);
  });

  test("has stack traces with its own files and lines, and no paths of the machine", () => {
    const { world, printed } = start(`
      interface Removed { readonly by: "esbuild" }
      function fail(): never {
        throw new Error("broken");
      }
      try { fail(); } catch (error) { console.log((error as Error).stack); }
    `);
    world.run(1000);
    const file = `/app/program-${files}.ts`;
    expect(printed.slice(0, 3)).toEqual([
      "n1: Error: broken",
      `n1:     at fail (${file}:4:15)`,
      `n1:     at Object.<anonymous> (${file}:6:13)`,
    ]);
    expect(printed.join("\n")).not.toContain(directory);
    expect(printed.join("\n")).not.toContain("machine");
  });

  test("has stack traces with the same places in Node's library as Node", () => {
    const source = `try { new (require("events"))().on("x", 1); } catch (error) { console.log(error.stack); }`;
    const placesIn = (stack: string) => stack.match(/\(node:(?:events|internal\/validators):\d+:\d+\)/g);
    const expected = placesIn(execFileSync(process.execPath, ["-e", source], { encoding: "utf8" }));
    const { world, printed } = start(source);
    world.run(1000);
    expect(expected).not.toBeNull();
    expect(placesIn(printed.join("\n"))).toEqual(expected);
  });

  test("has timers that are due together with those of others, in a quarter of the runs", () => {
    const timeout = (seed: number) => {
      const { world, printed } = start(
        "const at = Date.now(); setTimeout(() => console.log(Date.now() - at), 150);",
        1,
        seed,
      );
      world.run(1_000_000);
      return printed;
    };
    expect([1, 2, 3].map(timeout)).toEqual([["n1: 150"], ["n1: 150"], ["n1: 150"]]);
    expect(timeout(4)).toEqual(["n1: 160"]);
  });

  test("talks with others over http, and hears at once when one is killed", () => {
    const { world, printed } = start(
      `
      import { createServer } from "node:http";
      import { hostname } from "node:os";
      createServer((request, response) => {
        if (request.url === "/slow") return;
        response.end("hello from " + hostname());
      }).listen(80);
      const ask = async (path: string) => {
        try { console.log(await (await fetch("http://n2" + path)).text()); }
        catch (error) { console.log((error as any).cause.code); }
      };
      if (hostname() === "n1") {
        setTimeout(() => ask("/"), 10);
        setTimeout(() => ask("/slow"), 20);
        setTimeout(() => ask("/"), 60);
      }
    `,
      2,
    );
    world.schedule(50_000, () => world.kill("n2"));
    world.run(100_000);
    expect(printed).toEqual(["n1: hello from n2", "n1: UND_ERR_SOCKET", "n1: ECONNREFUSED"]);
  });

  test("gets datagrams, but none that was sent while it was cut off", () => {
    const { world, printed } = start(
      `
      import { createSocket } from "node:dgram";
      import { hostname } from "node:os";
      const socket = createSocket("udp4", (message, from) => console.log(String(message), from.address, from.port));
      socket.bind(4000);
      let sent = 0;
      if (hostname() === "n1") setInterval(() => socket.send("number " + ++sent, 4000, "n2"), 10);
    `,
      2,
    );
    const link = world.link("n1", "n2");
    world.schedule(15_000, () => void link.cuts++);
    world.schedule(35_000, () => void link.cuts--);
    world.run(55_000);
    expect(printed).toEqual([1, 4, 5].map((number) => `n2: number ${number} 10.0.0.1 4000`));
  });

  test("reads into a buffer of its own", () => {
    const { world, printed } = start(`
      import { connect, createServer } from "node:net";
      createServer((socket) => socket.end("hello")).listen(80, () => {
        const buffer = Buffer.alloc(2);
        const callback = (count: number, bytes: Buffer) => Boolean(console.log(bytes.toString("utf8", 0, count))) || true;
        connect({ port: 80, onread: { buffer, callback } });
      });
    `);
    world.run(100_000);
    expect(printed).toEqual(["n1: he", "n1: ll", "n1: o"]);
  });

  test("keeps the files that it has synced when the power fails", () => {
    const { world, printed } = start(`
      import { existsSync, openSync, fsyncSync, writeSync, readFileSync } from "node:fs";
      if (existsSync("/data/log")) console.log("read", readFileSync("/data/log", "utf8"));
      else {
        const file = openSync("/data/log", "a");
        writeSync(file, "synced ");
        fsyncSync(file);
        setTimeout(() => writeSync(file, "not synced"), 20);
      }
    `);
    world.schedule(30_000, () => world.losePower("n1", false));
    world.schedule(40_000, () => world.boot("n1"));
    world.run(100_000);
    expect(printed).toEqual(["n1: read synced "]);
  });

  test("starts relative paths at its own directory, not at that of the real process", () => {
    const { printed } = start(`import fs from "node:fs";
      import path from "node:path";
      import { pathToFileURL } from "node:url";
      fs.mkdirSync("spool");
      console.log(path.resolve("spool"), path.posix.resolve(), path.relative("/", "a"), fs.realpathSync("spool"));
      console.log(pathToFileURL("a b").href);`);
    expect(printed).toEqual(["n1: /app/spool /app app/a /app/spool", "n1: file:///app/a%20b"]);
  });

  test("ends with an error that nobody catches", () => {
    const { world, printed } = start(`setTimeout(() => { throw new Error("broken"); }, 10);`);
    world.run(100_000);
    expect(printed[0]).toMatch(/^n1: Uncaught Error: broken/);
    expect(world.process("n1").state.exitCode).toBe(1);
  });

  test.each(['throw "broken"', "process.exit(1)"])("runs no pending promise job after %s", (ending) => {
    const source = `
      import { createSocket } from "node:dgram";
      import { connect, createServer } from "node:net";
      const print = (data) => console.log("got " + data);
      const udp = createSocket("udp4", print).bind(53);
      createServer((socket) => socket.on("data", print).on("end", () => console.log("ended"))).listen(80);
      if (process.env.HOSTNAME === "n1")
        setTimeout(() => {
          const socket = connect(80, "n2");
          udp.connect(53, "n2");
          setTimeout(() => {
            socket.write("early");
            Promise.resolve().then(() => (udp.send("late"), socket.destroy(), console.log("job")));
            ${ending};
          }, 20);
        }, 10);`;
    const { world, printed } = start(source, 2);
    world.run(100_000);
    expect(printed.filter((line) => !line.includes("Uncaught"))).toEqual(["n2: got early", "n2: ended"]);
  });

  test("answers requests of clients, and shows what it exports", () => {
    const { world, answers } = start(`
      import { createServer } from "node:http";
      export const seen = new Set<string>();
      createServer((request, response) => {
        seen.add(request.method + " " + request.url);
        response.statusCode = 201;
        response.end("ok");
      }).listen(3000);
    `);
    world.request("n1", "q", { method: "POST", path: "/a", body: { b: 1 } });
    world.run(100_000);
    expect(answers).toMatchObject([{ status: 201, body: "ok" }]);
    expect(world.process("n1").state.exports).toEqual({ seen: ["POST /a"] });
  });

  test("that uses what cannot be simulated fails with the name of the call", () => {
    const { world, printed } = start(`import { spawn } from "node:child_process"; spawn("ls");`);
    world.run(1000);
    expect(printed[0]).toContain("child_process.spawn cannot be simulated");
  });
});

test("a package is missed where it is used, and found once it is installed", () => {
  const project = mkdtempSync(join(directory, "project-"));
  writeFileSync(join(project, "package.json"), "{}");
  const program = join(project, "main.mjs");
  writeFileSync(program, `import late from "late"; console.log(late); process.exit(0);`);
  expect(runStandalone(program)).toMatchObject({
    printed: expect.stringContaining("Cannot find package 'late'"),
    exitCode: 1,
  });
  mkdirSync(join(project, "node_modules", "late"), { recursive: true });
  writeFileSync(join(project, "node_modules", "late", "index.js"), `module.exports = "here";`);
  expect(runStandalone(program)).toMatchObject({ printed: "here\n", exitCode: 0 });
});

test("nothing is kept of a process that was killed while it answered", async () => {
  const startAndKill = () => {
    const { world } = start(`
      import { createServer } from "node:http";
      createServer(() => console.log("asked")).listen(80);
    `);
    const realm = new WeakRef(realmOfState(world.process("n1").state));
    world.request("n1", "q", {});
    world.run(100_000);
    world.kill("n1");
    return realm;
  };
  const realm = startAndKill();
  v8.setFlagsFromString("--expose-gc");
  const collect = vm.runInNewContext("gc");
  await vi.waitFor(() => {
    collect();
    expect(realm.deref()).toBeUndefined();
  }, 10_000);
});

test("what cannot be bundled is refused with its place", () => {
  const program = join(directory, "broken.ts");
  writeFileSync(program, "const a = ;\n");
  expect(() => bundleProgram(program)).toThrow(/broken\.ts:1:10: Unexpected ";"/);
  expect(() => bundleProgram(join(directory, "nowhere.ts"))).toThrow("there is no such program");
});

test("a message on a connection waits while its processes are cut off from each other", () => {
  const { world, printed } = start(
    `
    import { createServer } from "node:http";
    import { hostname } from "node:os";
    createServer((_, response) => response.end("ok")).listen(80);
    if (hostname() === "n1") setTimeout(async () => {
      const text = await (await fetch("http://n2")).text();
      console.log(Date.now(), text);
    }, 20);
  `,
    2,
  );
  const links = [world.link("n1", "n2"), world.link("n2", "n1")];
  world.schedule(10_000, () => {
    for (const link of links) link.cuts++;
  });
  world.schedule(500_000, () => {
    for (const link of links) {
      link.cuts--;
      world.network.release(link);
    }
  });
  world.run(400_000);
  expect(printed).toEqual([]);
  world.run(1_000_000);
  expect(printed).toEqual(["n1: 504 ok"]);
});

test("servers of TLS and HTTPS answer their clients", () => {
  const program = join(directory, "secure.mjs");
  writeFileSync(
    program,
    `import https from "node:https";
    import tls from "node:tls";
    import { text } from "node:stream/consumers";
    const web = https.createServer({ key: "k", cert: "c" }, ({ socket }, response) => response.end("https " + socket.encrypted));
    const plain = tls.createServer((socket) => socket.end("tls")).listen(444);
    web.listen(443).setSecureContext({});
    console.log(await (await fetch("https://localhost/")).text(), await text(tls.connect(444, "localhost")));
    console.log(web instanceof tls.Server);
    plain.close(() => web.close(() => process.exit(3)));`,
  );
  expect(runStandalone(program)).toEqual({ printed: "https true tls\ntrue\n", exitCode: 3, obstacle: null });
});
