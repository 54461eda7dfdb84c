/** Two-phase commit with eight participants and Paxos with three clients, checked by `verify` and by Stateright on one core. Needs Rust and Linux. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { cacheDirectory } from "../src/os/cache-directory.ts";
import { type Figure, median, skipped } from "./figures.ts";

const STATERIGHT = "0.31.0";
const TWO_PHASE = { name: "verify", example: "2pc", count: 8, states: 1_745_408 };
const PAXOS = { name: "verify Paxos", example: "paxos", count: 3, states: 1_194_428 };
const ROUNDS = 5;

/** The figures of one search in a process of its own. */
interface Searched {
  readonly states: number;
  /** The time of the search, without the start of Node and of seatrial. */
  readonly seconds: number;
  /** How much the peak of the resident memory has grown during the search. */
  readonly bytes: number;
}

export function besideStateright(): readonly Figure[] {
  const root = cacheDirectory("bench");
  const examples = [TWO_PHASE.example, PAXOS.example];
  if (!examples.every((example) => existsSync(join(root, "bin", example)))) {
    const targets = examples.flatMap((example) => ["--example", example]);
    const built = spawnSync("cargo", ["install", `stateright@${STATERIGHT}`, ...targets, "--root", root], {
      encoding: "utf8",
    });
    if (built.status !== 0) return [skipped("verify", built.error ? "there is no Rust" : built.stderr.trim())];
  }
  const twoPhase = compare(TWO_PHASE, root);
  const paxos = compare(PAXOS, root);
  // The difference to a smaller search leaves out the memory of compiled code and of the young generation.
  const smaller = search(TWO_PHASE.example, TWO_PHASE.count - 1);
  const bytes = (twoPhase.bytes - smaller.bytes) / (TWO_PHASE.states - smaller.states);
  return [
    twoPhase.figure,
    { name: "verify memory", value: bytes, unit: "bytes a state", note: "growth of the peak resident memory" },
    paxos.figure,
  ];
}

function search(example: string, count: number): Searched {
  const program = fileURLToPath(new URL("./verify-search.mjs", import.meta.url));
  return JSON.parse(onOneCore(process.execPath, program, `${count}`, example).output) as Searched;
}

function compare({ name, example, count, states }: typeof PAXOS, root: string) {
  const rounds = Array.from({ length: ROUNDS }, () => ({
    ours: search(example, count),
    theirs: onOneCore(join(root, "bin", example), "check", `${count}`),
  }));
  if (rounds.some(({ ours, theirs }) => ours.states !== states || !theirs.output.includes(`unique=${states}`)))
    throw new Error(`${example}: the numbers of states differ`);
  const ours = median(rounds.map((round) => round.ours.seconds));
  const theirs = median(rounds.map((round) => round.theirs.seconds));
  const note = `${(ours / theirs).toFixed(2)} times the ${theirs.toFixed(2)} s of Stateright ${STATERIGHT}`;
  return { figure: { name, value: ours, unit: "s", note }, bytes: median(rounds.map((round) => round.ours.bytes)) };
}

function onOneCore(program: string, ...args: readonly string[]): { readonly output: string; readonly seconds: number } {
  const started = performance.now();
  const { status, stdout, stderr } = spawnSync("taskset", ["-c", "0", program, ...args], { encoding: "utf8" });
  if (status !== 0) throw new Error(`${program}: ${stderr}`);
  return { output: stdout, seconds: (performance.now() - started) / 1000 };
}
