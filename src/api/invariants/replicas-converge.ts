import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { Property } from "../../engine/checkers/property.ts";
import type { ProgramState } from "../../engine/harness/suite/sandbox.ts";
import { isProgramConfig } from "../../engine/harness/suite/sandbox.ts";
import { truncate } from "../../engine/narration/text.ts";
import type { Deferred, NoCall } from "../conditions.ts";
import { type RunningProcess, runningProcesses } from "../properties.ts";
import { hasExited } from "./exited.ts";
import { guardFunction, type InvariantOptions, identityOf, nameIn, propertyMistake } from "./functions.ts";

/** The `monitor` functions of the properties that compare the answers to the option `probe`. */
const needingProbe = new WeakSet<object>();

/** Whether a property needs the option `probe`. */
export function needsProbe({ monitor }: { readonly monitor: object }): boolean {
  return needingProbe.has(monitor);
}

/** The content of a replica, or the reason why it is not known yet. */
type Content = { readonly identity: string; readonly isEmpty: boolean } | { readonly pending: string };

export function replicasConverge<T>(...none: NoCall): Deferred<T>;
/**
 * A liveness property: after the faults, all running processes have the same content. The order of fields, and of the
 * entries in a `Map` or a `Set`, does not matter; the order in a list does.
 *
 *     replicasConverge(({ state }) => state.table)
 *
 * @param contentOf returns the content of one process. Defaults to a program's answer to `probe`, which must have a
 *   status below 500.
 */
export function replicasConverge<T extends MachineTypes>(
  contentOf?: (node: RunningProcess<T>) => unknown,
  options?: InvariantOptions,
): Property<T>;
export function replicasConverge<T extends MachineTypes>(
  contentOf?: (node: RunningProcess<T>) => unknown,
  options: InvariantOptions = {},
): Property<T> {
  const name = nameIn(options, "replicas converge");
  const read = contentOf === undefined ? undefined : guardFunction(name, "a function of one node", contentOf);
  const property: Property<T> = {
    id: name,
    creation: new Error(),
    kind: "eventually",
    source: "eventual consistency: without new writes and faults, all replicas come to have the same content",
    required: true,
    dependsOn: "state",
    monitor: (context) => ({
      pending() {
        const nodes = runningProcesses(context.processes).filter((node) => !hasExited(node));
        let first: { readonly id: string; readonly identity: string } | undefined;
        for (const node of nodes) {
          const content = read === undefined ? probedContent(name, node) : contentFrom(read(node));
          if ("pending" in content) return content.pending;
          if (nodes.length > 1 && !content.isEmpty) context.reach();
          first ??= { id: node.id, identity: content.identity };
          if (content.identity === first.identity) continue;
          const [one, other] = excerpts(first.identity, content.identity);
          return `${first.id} has ${one}, but ${node.id} has ${other}`;
        }
        return null;
      },
    }),
  };
  if (read === undefined) needingProbe.add(property.monitor);
  return property;
}

function contentFrom(value: unknown): Content {
  const identity = identityOf(value);
  return { identity, isEmpty: isEmpty(JSON.parse(identity)) };
}

/**
 * Whether a value contains no truthy data. Equal empty contents prove nothing: replicas that were never written to are
 * equal, and so are the values of a misspelt field.
 */
function isEmpty(value: unknown): boolean {
  return typeof value === "object" && value !== null ? Object.values(value).every(isEmpty) : !value;
}

function probedContent<T extends MachineTypes>(name: string, { id, config, state }: RunningProcess<T>): Content {
  if (!isProgramConfig(config))
    throw propertyMistake(name, "only programs answer a probe: give it a function of one node");
  const { seen } = state as ProgramState;
  if (seen === null) return { pending: `${id} has not answered the probe` };
  if ("error" in seen) return { pending: `${id} has not answered the probe: ${seen.error}` };
  const { status } = seen;
  if (status >= 500) return { pending: `${id} answers the probe with status ${status}: ${truncate(seen.body)}` };
  const body = parsed(seen.body);
  return { identity: `${identityOf(body)} (status ${status})`, isEmpty: status >= 400 || isEmpty(body) };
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
