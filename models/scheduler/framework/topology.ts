/** The domains of a topology key, and the nodes in each. */
import { type Grid, gridAt } from "./grid.ts";
import { labelIn } from "./node-affinity.ts";
import type { NodeInfo } from "./node-info.ts";

export interface Topology {
  readonly key: string;
  /** For each node, by its index in the snapshot, the number of its domain; -1 if the node does not have the label. */
  readonly domainOf: readonly number[];
  /** The value of the label for each domain. */
  readonly values: readonly string[];
}

/** A topology key under which each node is a domain of its own, whatever its labels. */
export const EACH_NODE = "";

export function topologyOf(nodes: Grid<NodeInfo>, key: string): Topology {
  const numbers = new Map<string, number>();
  const domainOf: number[] = [];
  for (let slot = 0; slot < nodes.length; slot++) {
    const { name, node } = gridAt(nodes, slot);
    const value = key === EACH_NODE ? name : labelIn(node.metadata.labels, key);
    if (value === undefined) {
      domainOf.push(-1);
      continue;
    }
    let number = numbers.get(value);
    if (number === undefined) {
      number = numbers.size;
      numbers.set(value, number);
    }
    domainOf.push(number);
  }
  return { key, domainOf, values: [...numbers.keys()] };
}
