import { existsSync, readdirSync, readFileSync } from "node:fs";
import { parse } from "node:path";
import { type ParsedHistory, readHistory, type SearchModelName } from "../src/engine/checkers/formats/read.ts";
import type { Call, SequentialModel } from "../src/engine/checkers/history.ts";
import { checkLinearizability } from "../src/engine/checkers/linearizability.ts";
import { type KvOp, kvModel } from "../src/engine/checkers/models/kv.ts";
import { type MultiRegisterOp, nameOfKey } from "../src/engine/checkers/models/multi-register.ts";
import { type RegisterOp, registerModel } from "../src/engine/checkers/models/register.ts";
import { sumBy } from "../src/engine/simulator/collections.ts";
import { randomInt, randomUniform, streamKey } from "../src/engine/simulator/random.ts";
import { dataFolder } from "../test/data-folder.ts";
import { cpuMsOf, type Figure, median, skipped } from "./figures.ts";

const { path: HISTORIES, missing: MISSING } = dataFolder("histories");

/** Measures the checking of recorded histories, if their folder exists, and of long generated ones. */
export function linearizability(): Figure[] {
  // This comes first, while no code is compiled. Memory comes next, because the peak of a process never falls.
  const cold = MISSING === null ? [coldStart()] : [];
  const history = registerHistory(20_000, 10, 0);
  const before = process.resourceUsage().maxRSS;
  const first = cpuMs(registerModel, history, 1).ms;
  const peak = process.resourceUsage().maxRSS;
  const long = [
    generated("20,000, register", registerModel, history, `; the first time ${Math.round(first)}`),
    generated("20,000, kv, one key", kvModel, kvHistory(20_000, 10), ""),
  ];
  const lossy = registerHistory(20_000, 10, 0.02);
  const lost = lossy.filter(({ returnedAt }) => returnedAt === Number.POSITIVE_INFINITY).length;
  const note = "register: growth of the process's peak in the first check";
  return [
    ...cold,
    ...(MISSING === null ? recorded() : [skipped("linearizability", MISSING, "files")]),
    ...long,
    { name: "20,000, memory", value: (peak - before) / 1024, unit: "MiB", note },
    generated("20,000, register, lossy", registerModel, lossy, `, ${lost} writes never answered`),
    generated("20,000, 30 clients", registerModel, registerHistory(20_000, 30, 0), ", register"),
  ];
}

function coldStart(): Figure {
  const logs = filesOf("jepsen-etcd");
  const value = cpuMsOf(1, () => {
    for (const file of logs) {
      const { model, calls } = recordedHistory("cas-register", HISTORIES + file);
      checkLinearizability(model, calls);
    }
  });
  const note = "read and checked once, by a process that has just started";
  return { name: `jepsen-etcd, ${logs.length} files, cold`, value, unit: "ms CPU", note };
}

function recorded(): Figure[] {
  const figuresOf = (folder: string, modelName: SearchModelName, times: number) =>
    filesOf(folder).map((file) => {
      const { model, calls } = recordedHistory(modelName, HISTORIES + file);
      const value = cpuMs(model, calls, times).ms * 1000;
      return { name: parse(file).name, value, unit: "µs CPU", note: `median of ${times}, warm` };
    });
  const logs = figuresOf("jepsen-etcd", "cas-register", 40);
  const value = sumBy(logs, (one) => one.value);
  const sum = { name: `jepsen-etcd, ${logs.length} files`, value, unit: "µs CPU", note: "the sum of those below" };
  const figures = [sum, ...logs, ...figuresOf("kv", "kv", 200)];
  const whole = `${HISTORIES}kv/c10-ok.txt`;
  if (!existsSync(whole)) return figures;
  const { ms } = cpuMs(wholeStore, textCalls(recordedHistory("kv", whole)), 3);
  return [...figures, { name: "c10-ok, not partitioned", value: ms, unit: "ms CPU", note: "median of 3, warm" }];
}

function filesOf(folder: string): string[] {
  return readdirSync(HISTORIES + folder)
    .sort()
    .map((file) => `${folder}/${file}`);
}

export function recordedHistory(model: SearchModelName, file: string): ParsedHistory {
  const read = readHistory(readFileSync(file, "utf8"), model);
  if (read.kind !== "read") throw new Error(`${file}: ${read.flaws[0]!.message}`);
  return read;
}

/** The calls of a store whose values are texts. */
export function textCalls({ calls }: ParsedHistory): readonly Call<KvOp>[] {
  return calls.map((call) => ({ ...call, op: textOp(call.op as MultiRegisterOp) }));
}

function textOp(op: MultiRegisterOp): KvOp {
  if (op.kind === "cas") throw new Error(`a store of texts has no ${op.name}`);
  const key = nameOfKey(op.key ?? "");
  const value = JSON.parse(op.value ?? '""') as string;
  return op.kind === "read"
    ? { kind: "get", key, value }
    : { kind: op.kind === "write" ? "put" : "append", key, value };
}

/**
 * The store as one object, like Porcupine's model in `peers/histories.go`: a state has the values of the keys "0" to
 * "9". The model does not tell the search that keys are independent.
 */
export const wholeStore: SequentialModel<readonly string[], KvOp> = {
  name: "whole kv",
  initial: Array.from({ length: 10 }, () => ""),
  step(values, op) {
    const index = Number(op.key);
    const held = values[index]!;
    if (op.kind === "get") return op.value === undefined || op.value === held ? values : undefined;
    return values.with(index, op.kind === "put" ? op.value : held + op.value);
  },
  identity: (values) => JSON.stringify(values),
  identityParts: (values) => values,
  effect: (op) => (kvModel.effect!(op) === "reads" ? "reads" : "total"),
  opIdentity: kvModel.opIdentity!,
  describe: kvModel.describe,
  describeState: (values) => JSON.stringify(values),
};

/** Measures generated histories. They have 10 clients unless their names say otherwise. */
function generated<State, Op>(
  name: string,
  model: SequentialModel<State, Op>,
  calls: readonly Call<Op>[],
  what: string,
): Figure {
  return { name, value: cpuMs(model, calls, 9).ms, unit: "ms CPU", note: `median of 9, warm${what}` };
}

/** The median CPU time of a check, in ms. If there are several checks, some more come first and do not count. */
export function cpuMs<State, Op>(
  model: SequentialModel<State, Op>,
  calls: readonly Call<Op>[],
  times: number,
): { readonly ms: number; readonly isLinearizable: boolean } {
  let isLinearizable = false;
  const check = () => {
    const { kind } = checkLinearizability(model, calls);
    if (kind === "unknown") throw new Error("a history of the benchmark was not decided");
    isLinearizable = kind === "linearizable";
  };
  if (times > 1) cpuMsOf(Math.ceil(times / 2), check);
  const ms = median(Array.from({ length: times }, () => cpuMsOf(1, check)));
  return { ms, isLinearizable };
}

/** When a call of an atomic object was made, took effect and was answered. */
interface Timed {
  readonly process: string;
  readonly invokedAt: number;
  readonly effectAt: number;
  readonly answeredAt: number;
  readonly index: number;
}

/** Clients that nearly always have a call open. Each call takes effect at some time while it is open. */
function timed(operations: number, clients: number, lossRate: number): Timed[] {
  const key = streamKey("bench", "history");
  const busy = Array.from({ length: clients }, (_, i) => ({ process: `${i}`, until: randomUniform(key, i, 9) }));
  return Array.from({ length: operations }, (_, index) => {
    const client = busy.reduce((a, b) => (b.until < a.until ? b : a));
    const { process, until: invokedAt } = client;
    const took = 0.1 + randomUniform(key, index, 0);
    client.until = invokedAt + took + 0.2 * randomUniform(key, index, 1);
    const lost = index % 2 === 1 && randomUniform(key, index, 2) < lossRate;
    if (lost) client.process = `${process}'`;
    return {
      process,
      invokedAt,
      effectAt: invokedAt + took * randomUniform(key, index, 3),
      answeredAt: lost ? Number.POSITIVE_INFINITY : invokedAt + took,
      index,
    };
  });
}

/** Gives each call its operation, in the order of their effects, then numbers the events by time. */
function historyOf<Op>(calls: readonly Timed[], opOf: (call: Timed) => Op): Call<Op>[] {
  const ops = new Map([...calls].sort((a, b) => a.effectAt - b.effectAt).map((call) => [call, opOf(call)]));
  const times = calls.flatMap(({ invokedAt, answeredAt }) => [invokedAt, answeredAt]);
  const position = new Map([...times].sort((a, b) => a - b).map((time, i) => [time, i]));
  const at = (time: number) => (time === Number.POSITIVE_INFINITY ? time : position.get(time)!);
  return [...calls]
    .sort((a, b) => a.invokedAt - b.invokedAt)
    .map((call) => ({
      process: call.process,
      op: ops.get(call)!,
      invokedAt: at(call.invokedAt),
      returnedAt: at(call.answeredAt),
    }));
}

function registerHistory(operations: number, clients: number, lossRate: number): Call<RegisterOp>[] {
  let held: string | null = null;
  return historyOf(timed(operations, clients, lossRate), ({ index }): RegisterOp => {
    if (index % 2 === 0) return { kind: "read", value: held };
    held = `${index}`;
    return { kind: "write", value: held };
  });
}

/** Half of the calls are gets; every fifth of the others is a put. */
function kvHistory(operations: number, clients: number): Call<KvOp>[] {
  const stream = streamKey("bench", "kv");
  const key = "key";
  let held = "";
  return historyOf(timed(operations, clients, 0), ({ index }): KvOp => {
    if (index % 2 === 0) return { kind: "get", key, value: held };
    const value = `${index};`;
    const put = randomInt(stream, index, 0, 1, 5) === 1;
    held = put ? value : held + value;
    return { kind: put ? "put" : "append", key, value };
  });
}
