import { spawnSync } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Call, SequentialModel } from "../src/engine/checkers/history.ts";
import { cacheDirectory } from "../src/os/cache-directory.ts";
import { type Figure, median, skipped } from "./figures.ts";
import { cpuMs, recordedHistory, textCalls, wholeStore } from "./linearizability.ts";
import { raftCommit } from "./raft-commit.ts";

/** Programs in Go that do the same jobs with other tools. */
const PROGRAMS = fileURLToPath(new URL("./peers/", import.meta.url));
const PORCUPINE = "github.com/anishathalye/porcupine";
const ENTRIES = 300_000;
const ROUNDS = 5;

interface Checked {
  readonly microseconds: number;
  readonly linearizable: boolean;
}

/** The same jobs done by seatrial and by other tools, in turn. Needs Go, and the modules that `peers/go.mod` names. */
export function besidePeers(): Figure[] {
  const program = join(cacheDirectory("bench"), "peers");
  const built = spawnSync("go", ["build", "-o", program, "."], { cwd: PROGRAMS, encoding: "utf8" });
  if (built.status !== 0) return [skipped("peers", built.error ? "there is no Go" : built.stderr.trim())];
  const ask = <T>(...args: string[]): T => {
    const { status, stdout, stderr } = spawnSync(program, args, { encoding: "utf8" });
    if (status !== 0) throw new Error(`peers ${args[0]}: ${stderr}`);
    return JSON.parse(stdout) as T;
  };
  const folder = spawnSync("go", ["list", "-m", "-f", "{{.Dir}}", PORCUPINE], { cwd: PROGRAMS, encoding: "utf8" });
  return [besideRaft(ask), ...besidePorcupine(join(folder.stdout.trim(), "test_data"), ask)];
}

function besideRaft(ask: (...args: string[]) => { readonly seconds: number }): Figure {
  raftCommit(ENTRIES);
  const ours: number[] = [];
  const theirs: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    ours.push(ENTRIES / raftCommit(ENTRIES).seconds);
    theirs.push(ENTRIES / ask("raft", `${ENTRIES}`).seconds);
  }
  return compared("three Raft members", "entries/s", median(ours), "etcd's raft 3.6.0", median(theirs));
}

/** Porcupine's test data, checked by both. Throws where the verdicts differ. */
function besidePorcupine(data: string, ask: (...args: string[]) => Readonly<Record<string, Checked>>): Figure[] {
  const theirs = ask("histories", data);
  const logs = readdirSync(join(data, "jepsen")).filter(
    (file) => /^etcd_\d+\.log$/.test(file) && statSync(join(data, "jepsen", file)).size > 0,
  );
  const oursOn = <State, Op>(
    name: string,
    model: SequentialModel<State, Op>,
    calls: readonly Call<Op>[],
    times: number,
  ) => {
    const { ms, isLinearizable } = cpuMs(model, calls, times);
    if (isLinearizable !== theirs[name]!.linearizable) throw new Error(`the verdicts on ${name} differ`);
    return ms;
  };
  let ourSum = 0;
  let theirSum = 0;
  for (const file of logs) {
    const name = file.replace(".log", "");
    const { model, calls } = recordedHistory("cas-register", join(data, "jepsen", file));
    ourSum += oursOn(name, model, calls, 20);
    theirSum += theirs[name]!.microseconds / 1000;
  }
  const store = recordedHistory("kv", join(data, "kv", "c10-ok.txt"));
  const byKey = oursOn("c10-ok", store.model, store.calls, 200);
  const whole = oursOn("c10-ok, one object", wholeStore, textCalls(store), 3);
  const msOf = (name: string) => theirs[name]!.microseconds / 1000;
  const them = "Porcupine 1.3.1";
  return [
    compared(`${logs.length} Jepsen logs of etcd`, "ms", ourSum, them, theirSum),
    compared("c10-ok", "ms", byKey, them, msOf("c10-ok")),
    compared("c10-ok, one object", "ms", whole, them, msOf("c10-ok, one object")),
  ];
}

function compared(job: string, unit: "entries/s" | "ms", ours: number, peer: string, theirs: number): Figure {
  const times = unit === "ms" ? theirs / ours : ours / theirs;
  const shown = theirs.toLocaleString("en", { maximumSignificantDigits: 3 });
  return { name: job, value: ours, unit, note: `${times.toFixed(1)} times as fast as ${peer}: ${shown} ${unit}` };
}
