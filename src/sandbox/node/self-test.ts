import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { threadId } from "node:worker_threads";
import { BUNDLE_DIRECTORY } from "./bundle.ts";
import { PLATFORM_FAILURES } from "./platform.ts";
import { runUntilIdle } from "./standalone.ts";

/** The versions of Node that CI runs programs with. */
const TESTED = "20, 22, 24 and 26";

/** What nearly every service needs: timers, files, streams, http on both sides, and UDP. It has the form of a bundle. */
const PROGRAM = `(function (exports, require) {
  const { once } = require("node:events");
  const fs = require("node:fs/promises");
  (async () => {
    const started = Date.now();
    await require("node:timers/promises").setTimeout(1000);
    await fs.writeFile("/data/file", String(Date.now() - started));
    const server = require("node:http").createServer((request, response) => request.pipe(response));
    await once(server.listen(80), "listening");
    const response = await fetch("http://localhost", { method: "POST", body: await fs.readFile("/data/file") });
    const socket = require("node:dgram").createSocket("udp4").bind(53);
    socket.send(await response.text(), 53);
    const [message] = await once(socket, "message");
    require("node:assert").deepStrictEqual([String(message)], ["1000"]);
    console.log("works");
    process.exit(0);
  })();
})`;

let hasPassed = false;

/**
 * Checks that programs can run on this version of Node. They run on its own library, whose private parts change from version to
 * version. A pass is stored beside the bundles, so the test runs once for each version of Node and of the realm.
 *
 * @throws Error that says what does not work
 */
export function checkPlatform(): void {
  if (hasPassed) return;
  const mark = join(BUNDLE_DIRECTORY, `platform-${digestPlatform()}`);
  const failure = PLATFORM_FAILURES[0] ?? (existsSync(mark) ? null : runSelfTest(mark));
  if (failure !== null)
    throw new Error(
      `programs cannot be simulated on Node ${process.versions.node}; seatrial is tested with Node ${TESTED}. ` +
        `Use another version of Node, or a newer seatrial. Its self-test fails with: ${failure}`,
    );
  hasPassed = true;
}

/** What fails, or null after the mark of a pass was written. */
function runSelfTest(mark: string): string | null {
  mkdirSync(BUNDLE_DIRECTORY, { recursive: true, mode: 0o700 });
  const program = `${mark}-${process.pid}-${threadId}.cjs`;
  writeFileSync(program, PROGRAM);
  try {
    const { printed, state, obstacle } = runUntilIdle({ program, root: BUNDLE_DIRECTORY, env: {} }, 60_000);
    if (obstacle?.kind === "gap") return `${obstacle.name} is missing`;
    if (printed !== "works\n" || state.exitCode !== 0) return printed.split("\n")[0] || "it does not come to its end";
  } catch (error) {
    return String(error);
  } finally {
    rmSync(program, { force: true });
  }
  writeFileSync(mark, "");
  return null;
}

function digestPlatform(): string {
  const hash = createHash("sha256").update(`${process.version} ${process.execPath} ${PROGRAM}`);
  const realm = new URL("./realm/", import.meta.url);
  for (const file of readdirSync(realm).sort()) hash.update(readFileSync(new URL(file, realm)));
  return hash.digest("hex").slice(0, 24);
}
