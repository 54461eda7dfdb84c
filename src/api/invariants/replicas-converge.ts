import type { MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import type { Property } from "../../engine/checkers/property.ts";
import { isProgramConfig, type ProgramState } from "../../engine/harness/suite/sandbox.ts";
import { quoteValue, truncate } from "../../engine/narration/text.ts";
import type { Deferred, NoCall } from "../conditions.ts";
import { type RunningProcess, runningProcesses } from "../properties.ts";
import { watchContent } from "./content-changes.ts";
import { hasExited } from "./exited.ts";
import {
  guardFunction,
  type InvariantOptions,
  identityOf,
  nameIn,
  propertyMistake,
  resultMistake,
} from "./functions.ts";

/** The `monitor` functions of the properties that compare the answers to the option `probe`. */
const needingProbe = new WeakSet<object>();

/** Whether a property needs the option `probe`. */
export function needsProbe({ monitor }: { readonly monitor: object }): boolean {
  return needingProbe.has(monitor);
}

/** The options of {@link replicasConverge}. */
export interface ReplicasConvergeOptions extends InvariantOptions {
  /** The ids of the replicas, if some processes have another role. Defaults to all processes. */
  readonly processes?: readonly ProcessId[];
}

/** The content of a replica. */
interface Content {
  readonly id: ProcessId;
  readonly identity: string;
  readonly isEmpty: boolean;
  /** Whether the user's function has returned undefined. */
  readonly isMissing: boolean;
}

export function replicasConverge<T>(...none: NoCall): Deferred<T>;
/**
 * A liveness property: after the faults, all running replicas have the same content. The order of fields, and of the
 * entries in a `Map` or a `Set`, does not matter; the order in a list does.
 *
 *     replicasConverge(({ state }) => state.table)
 *     replicasConverge(({ state }) => state.table, { processes: ["a", "b"] })
 *
 * Every process is a replica, unless `processes` lists them. A replica whose content is `undefined` is compared too,
 * because it may have missed a write.
 *
 * @param contentOf returns the content of one process. Defaults to a program's answer to `probe`, which must have a
 *   status below 500.
 */
export function replicasConverge<T extends MachineTypes>(
  contentOf?: (node: RunningProcess<T>) => unknown,
  options?: ReplicasConvergeOptions,
): Property<T>;
export function replicasConverge<T extends MachineTypes>(
  contentOf?: (node: RunningProcess<T>) => unknown,
  options: ReplicasConvergeOptions = {},
): Property<T> {
  const name = nameIn(options, "replicas converge", ["processes"]);
  const ids = checkedIds(name, options.processes);
  const read = contentOf === undefined ? undefined : guardFunction(name, "a function of one node", contentOf);
  const property: Property<T> = {
    id: name,
    creation: new Error(),
    kind: "eventually",
    source: "eventual consistency: without new writes and faults, all replicas come to have the same content",
    required: true,
    dependsOn: "state",
    monitor(context) {
      const replicas = ids?.map((id) => processNamed(name, id, context.processes)) ?? context.processes;
      const running = () => runningProcesses(replicas).filter((node) => !hasExited(node));
      // The probe is sent only after the faults, so its answers need not change.
      const changes = read && watchContent(context, () => running().map((node) => read(node)));
      return {
        ...changes?.hooks,
        pending() {
          const nodes = running();
          const hasChanged = changes?.hasChanged() ?? true;
          let first: Content | undefined;
          for (const node of nodes) {
            const content = read === undefined ? probedContent(name, node) : contentFrom(node.id, read(node));
            if (typeof content === "string") return content;
            if (nodes.length > 1 && hasChanged && !content.isEmpty) context.reach();
            first ??= content;
            if (content.identity !== first.identity) return describeDifference(first, content, ids !== undefined);
          }
          return null;
        },
      };
    },
  };
  if (read === undefined) needingProbe.add(property.monitor);
  return property;
}

/** Validates the option `processes`. A single replica could never differ from another. */
function checkedIds(name: string, ids: unknown): readonly ProcessId[] | undefined {
  if (ids === undefined) return undefined;
  const areIds = Array.isArray(ids) && ids.every((id) => typeof id === "string");
  if (areIds && ids.length > 1 && new Set(ids).size === ids.length) return ids;
  throw propertyMistake(name, `processes: expected a list of two or more different ids, not ${quoteValue(ids)}`);
}

function processNamed<P extends { readonly id: ProcessId }>(name: string, id: ProcessId, processes: readonly P[]): P {
  const process = processes.find((one) => one.id === id);
  if (process !== undefined) return process;
  const known = processes.map((one) => one.id).join(", ");
  throw resultMistake(name, `processes: expected one of ${known}, not ${quoteValue(id)}`);
}

/** @param areListed whether the user has said that both processes are replicas */
function describeDifference(one: Content, other: Content, areListed: boolean): string {
  const textOf = ({ identity, isMissing }: Content) => (isMissing ? "undefined" : identity);
  const texts = excerpts(textOf(one), textOf(other));
  const difference = `${one.id} has ${texts[0]}, but ${other.id} has ${texts[1]}`;
  const doubted = areListed ? undefined : [one, other].find(({ isMissing }) => isMissing);
  if (doubted === undefined) return difference;
  return `${difference}. If ${doubted.id} is no replica, list the replicas in this property's option processes`;
}

function contentFrom(id: ProcessId, value: unknown): Content {
  const identity = identityOf(value);
  return { id, identity, isEmpty: isEmpty(JSON.parse(identity)), isMissing: value === undefined };
}

/**
 * Whether a value contains no truthy data. Equal empty contents prove nothing: replicas that were never written to are
 * equal, and so are the values of a misspelt field, and the results of calculations with them.
 */
function isEmpty(value: unknown): boolean {
  return typeof value === "object" && value !== null ? Object.values(value).every(isEmpty) : !value || value === "NaN";
}

/** Returns the answer of a program to the probe, or the reason why it is not known yet. */
function probedContent<T extends MachineTypes>(
  name: string,
  { id, config, state }: RunningProcess<T>,
): Content | string {
  if (!isProgramConfig(config))
    throw resultMistake(name, "only programs answer a probe: give it a function of one node");
  const { seen } = state as ProgramState;
  if (seen === null) return `${id} has not answered the probe`;
  if ("error" in seen) return `${id} has not answered the probe: ${seen.error}`;
  const { status } = seen;
  if (status >= 500) return `${id} answers the probe with status ${status}: ${truncate(seen.body)}`;
  const body = parsed(seen.body);
  const identity = `${identityOf(body)} (status ${status})`;
  return { id, identity, isEmpty: status >= 400 || isEmpty(body), isMissing: false };
}

function parsed(body: string): unknown {
  try {
    return JSON.parse(body);
  } catch {
    return body;
  }
}

const EXCERPT_LENGTH = 100;

/** Returns an excerpt of each text, starting shortly before their first difference. */
function excerpts(one: string, other: string): readonly string[] {
  let same = 0;
  while (same < one.length && one[same] === other[same]) same++;
  const start = same < EXCERPT_LENGTH * 0.7 ? 0 : same - EXCERPT_LENGTH * 0.3;
  return [one, other].map((text) => (start > 0 ? "…" : "") + truncate(text.slice(start), EXCERPT_LENGTH));
}
