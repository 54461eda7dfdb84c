import type { Anomaly } from "./check.ts";
import type { CycleEdge } from "./cycles.ts";
import { RW, RW_IN_TIME, TIME, WR, WW_AFTER_READ, WW_IN_TIME } from "./graph.ts";
import { ANOMALIES } from "./levels.ts";
import type { TransactionLog } from "./log.ts";
import type { ProofLine } from "./proof.ts";

type NameOf = (transaction: number) => string;

/**
 * Explains an anomaly in sentences. Transactions are named T1, T2 and so on, in the order of `anomaly.transactions`.
 *
 * `T1 comes before T2, because T2 read x = 1, which T1 wrote. But T2 comes before T1, because …`
 *
 * A proof by cases has several lines.
 */
export function explainAnomaly(log: TransactionLog, anomaly: Anomaly): string {
  const { kind, transactions, key, version, cycle } = anomaly;
  const name = (transaction: number) => `T${transactions.indexOf(transaction) + 1}`;
  if (anomaly.proof !== undefined) return anomaly.proof.map((line) => explainProofLine(log, line, name)).join("\n");
  if (cycle.length > 0) return explainCycle(log, cycle, name);
  const where = key === null ? "" : keyName(log, key);
  const value = version === null ? "" : String(log.versions[version]!.value);
  switch (kind) {
    case "G1a":
      return `T1 read ${value} from ${where}, which T2 wrote, but T2 was aborted.`;
    case "G1b":
      return `T1 read ${value} from ${where}, which T2 wrote on its way to another value.`;
    case "garbage-read":
      return `T1 read ${value} from ${where}, and nobody wrote it there.`;
    case "future-read":
      return `T1 read ${value} from ${where} before it wrote that value itself.`;
    case "reordered-appends": {
      const earlier = log.versions[log.versions[version!]!.previous]!.value;
      return `T${transactions.length} appended ${earlier} and then ${value} to ${where}, but T1 read a list that has ${value} without ${earlier} before it.`;
    }
    case "lost-update":
      return `T1 and T2 both read the same state of ${where}, and then both wrote to it: one of them did not see the other.`;
    case "internal":
      return `T1 read something else from ${where} than its own earlier reads and writes allow.`;
    case "incompatible-order":
      return `T1 read the elements of ${where} in another order than others did, or some of them are missing.`;
    case "repeated-element":
      return `T1 read an element of ${where} twice in the same list.`;
    default:
      return `${ANOMALIES[kind].name}.`;
  }
}

function explainProofLine(log: TransactionLog, line: ProofLine, name: NameOf): string {
  const indent = "  ".repeat(line.depth);
  if (line.kind === "cycle") return `${indent}${explainCycle(log, line.cycle, name)}`;
  if (line.kind === "omitted") return `${indent}(The steps that rule this out are too many to list.)`;
  const earlier = log.versions[line.earlier]!;
  const later = log.versions[line.later]!;
  const wrote = log.hasLists ? "appended" : "wrote";
  const order = `${name(earlier.writer)} ${wrote} ${earlier.value} to ${keyName(log, earlier.key)} before ${name(later.writer)} ${wrote} ${later.value}`;
  return line.kind === "suppose" ? `${indent}Suppose that ${order}.` : `${indent}That is impossible, so ${order}.`;
}

function explainCycle(log: TransactionLog, cycle: readonly CycleEdge[], name: NameOf): string {
  return cycle
    .map((step, i) => {
      const isLast = i === cycle.length - 1;
      return `${isLast ? "But " : ""}${name(step.from)} comes before ${name(step.to)}, because ${explainEdge(log, step, name)}.`;
    })
    .join(" ");
}

function explainEdge(log: TransactionLog, { from, to, kind, version }: CycleEdge, name: NameOf): string {
  const { versions, hasLists } = log;
  const one = name(from);
  const other = name(to);
  if (kind === TIME) return `it ended before ${other} began`;
  const about = version < 0 ? null : versions[version]!;
  const value = about === null ? "its value" : String(about.value);
  const key = about === null ? "a key" : keyName(log, about.key);
  const wrote = hasLists ? "appended" : "wrote";
  if (kind === WR) return `${other} read the ${value} that ${one} ${wrote} to ${key}`;
  if (kind === RW || kind === RW_IN_TIME || kind === WW_AFTER_READ)
    return `it read ${key} without the ${value} that ${other} ${wrote}`;
  if (kind === WW_IN_TIME) return `it wrote to ${key}, and a read after its end found the ${value} that ${other} wrote`;
  return `it ${wrote} to ${key} before ${other} ${wrote} ${value}`;
}

/**
 * Returns the name of a key for an explanation. A numeric name gets the prefix `key`, so that it is not mistaken for a
 * value.
 */
function keyName({ keys }: TransactionLog, key: number): string {
  const { name } = keys[key]!;
  return /^-?\d/.test(name) ? `key ${name}` : name;
}
