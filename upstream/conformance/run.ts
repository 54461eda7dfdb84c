import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { networkInterfaces, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { until } from "../control-plane.ts";
import { type Result, readResults, summary, writeResults } from "./results.ts";
import { type ConformanceTest, whyLeftOut } from "./selection.ts";

/**
 * Runs Kubernetes' conformance tests against `seatrial serve`: npx tsx upstream/conformance/run.ts BINARIES [PATTERN]
 * Without a pattern, or with --update, it rewrites their results.
 */
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    clusters: { type: "string", default: "6" },
    "test-timeout": { type: "string", default: "12m" },
    update: { type: "boolean", default: false },
  },
});
const binaries = resolve(positionals[0]!);
const pattern = positionals[1];
const SEATRIAL = fileURLToPath(new URL("../../src/cli/seatrial.mjs", import.meta.url));
/** Three tests stall a rollout with an image that no registry has. */
const MISSING_IMAGES = ["foo:non-existent", "webserver:404", "*:nonexistent"];

/** A line that main.go writes. */
interface Report extends ConformanceTest {
  readonly state: string;
  readonly seconds: number;
  readonly failure?: string;
  readonly log?: string;
}

// Simulated pods and nodes have addresses that may exist in the network of this machine.
if (Object.keys(networkInterfaces()).some((name) => name !== "lo")) {
  const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const isolated = ["--net", "--map-root-user", "sh", "-c", 'ip link set lo up && exec "$@"', "sh", ...again];
  const { status, error } = spawnSync("unshare", isolated, { stdio: "inherit" });
  if (error) throw error;
  process.exit(status ?? 1);
}

const folder = mkdtempSync(join(tmpdir(), "seatrial-conformance-"));
const known = readResults();
const tests = pattern === undefined ? await listTests() : known;
const selected = tests.filter(
  (test) => whyLeftOut(test) === null && new RegExp(pattern ?? "").test(`${test.file} ${test.name}`),
);
if (selected.length === 0) throw new Error(`no conformance test that runs here matches ${JSON.stringify(pattern)}`);
console.log(`${selected.length} tests, with logs in ${folder}`);
const reports = (await Promise.all(shares(selected).map(runOnNewCluster))).flat();
const results = selected.map(resultOf);
for (const [index, { name, failure, log }] of reports.entries()) {
  if (failure === undefined) continue;
  writeFileSync(join(folder, `${index}.log`), `${name}\n${log}\n${failure}\n`);
  console.log(`\nFAILED ${name}\n${failure.slice(0, 1000)}\n${join(folder, `${index}.log`)}`);
}
console.log(`\n${summary(results)}`);
if (pattern === undefined || options.update)
  writeResults(
    tests.map(
      (test) =>
        results.find(({ name }) => name === test.name) ??
        (whyLeftOut(test) === null ? known.find(({ name }) => name === test.name)! : leftOut(test)),
    ),
  );
process.exitCode = results.every(({ outcome }) => outcome === "passed") ? 0 : 1;

function leftOut(test: ConformanceTest): Result {
  return { file: test.file, name: test.name, outcome: "left out", seconds: 0, reason: whyLeftOut(test)! };
}

function resultOf({ file, name }: ConformanceTest): Result {
  const report = reports.find((one) => one.name === name);
  const outcome = report?.state === "passed" ? "passed" : "failed";
  const reason = report === undefined ? "it did not start" : (report.failure?.split("\n")[0]?.slice(0, 200) ?? "");
  return { file, name, outcome, seconds: Math.round(report?.seconds ?? 0), reason };
}

/** Divides the tests among the clusters, so that these end together if the tests take as long as last time. */
function shares(tests: readonly ConformanceTest[]): ConformanceTest[][] {
  const timed = tests.map((test) => ({
    test,
    seconds: 1 + (known.find(({ name }) => name === test.name)?.seconds ?? 0),
  }));
  const length = Math.min(Number(options.clusters), tests.length);
  const all = Array.from({ length }, () => ({ seconds: 0, tests: [] as ConformanceTest[] }));
  for (const { test, seconds } of timed.sort((a, b) => b.seconds - a.seconds)) {
    const shortest = all.reduce((a, b) => (b.seconds < a.seconds ? b : a));
    shortest.tests.push(test);
    shortest.seconds += seconds;
  }
  return all.map((share) => share.tests);
}

function listTests(): Promise<Report[]> {
  return runTests(folder, ["--ginkgo.dry-run", "--ginkgo.label-filter=Conformance"]);
}

async function runOnNewCluster(tests: readonly ConformanceTest[], index: number): Promise<Report[]> {
  const home = join(folder, `cluster-${index}`);
  mkdirSync(home);
  const log = openSync(join(home, "serve.log"), "w");
  const server = spawn(process.execPath, [SEATRIAL, "serve", "--missing-images", ...MISSING_IMAGES], {
    cwd: home,
    stdio: ["ignore", log, log],
  });
  const ended = once(server, "exit");
  try {
    await until("the cluster to be ready", () => existsSync(join(home, "kubeconfig")));
    return await runTests(home, [
      `--kubectl-path=${join(binaries, "kubectl")}`,
      `--test-timeout=${options["test-timeout"]}`,
      "--ginkgo.label-filter=Conformance",
      ...tests.map(({ name }) => `--ginkgo.focus=${name.replace(/[^\w ]/g, "\\$&")}$`),
    ]);
  } finally {
    server.kill("SIGINT");
    await ended;
  }
}

async function runTests(home: string, flags: readonly string[]): Promise<Report[]> {
  const file = join(home, "reports.jsonl");
  writeFileSync(file, "");
  const log = openSync(join(home, "tests.log"), "w");
  const common = [`--kubeconfig=${join(home, "kubeconfig")}`, `--results=${file}`, "--provider=skeleton"];
  const program = spawn(join(binaries, "conformance"), [...common, "--ginkgo.no-color", ...flags], {
    env: { ...process.env, HOME: home },
    stdio: ["ignore", log, log],
  });
  await once(program, "exit");
  const lines = readFileSync(file, "utf8").split("\n").slice(0, -1);
  return lines
    .map((line) => JSON.parse(line) as Report)
    .map((report) => ({ ...report, file: report.file.replace(/^.*test\/e2e\//, "") }));
}
