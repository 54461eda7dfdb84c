import { formatTable } from "../../engine/reporters/format.ts";
import type { Colors } from "../../engine/reporters/text.ts";
import type { NodeResult, PodResult } from "./result.ts";

/** Short names of plugins, for the headings of columns. */
const SHORT: Readonly<Record<string, string>> = {
  NodeResourcesFit: "Fit",
  NodeResourcesBalancedAllocation: "Balanced",
  PodTopologySpread: "Spread",
};

/** A row for each pod: its node, or why it has none. */
export function renderPods(pods: readonly PodResult[], paint: Colors): string {
  const rows = pods.map(({ namespace, name, priority, node, message, victims, nominatedNode }) => [
    `${namespace}/${name}`,
    String(priority),
    node ?? paint.bad("none"),
    victims.length > 0 ? `${message} On ${nominatedNode}, these are preempted: ${victims.join(", ")}` : (message ?? ""),
  ]);
  return lines([["POD", "PRIORITY", "NODE", ""], ...rows]);
}

/** Renders the explanation of a pod's placement: each node's filter result, and each plugin's score. */
export function renderExplanation(pod: PodResult, paint: Colors): string {
  return `\n${pod.namespace}/${pod.name}${heading(pod)}\n${explanation(pod, paint)}`;
}

function heading({ node, qosClass, notScoring }: PodResult): string {
  const quiet = notScoring.length === 0 ? "" : `; with nothing to score by: ${notScoring.join(", ")}`;
  return ` (${qosClass}) ${node === null ? "has no node" : `goes to ${node}`}${quiet}`;
}

function explanation({ nodes, node: chosen }: PodResult, paint: Colors): string {
  const entries = Object.entries(nodes);
  if (entries.length === 0) return "  not tried\n";
  const plugins = Object.keys(entries.find(([, { scores }]) => scores !== null)?.[1].scores ?? {});
  const header = ["", "NODE", "TOTAL", ...plugins.map((plugin) => SHORT[plugin] ?? plugin), "ANSWER"];
  const rows = entries
    .toSorted(([, one], [, two]) => (two.total ?? -1) - (one.total ?? -1))
    .map(([name, result]) => [
      name === chosen ? paint.good("→") : " ",
      name,
      result.total === null ? "" : String(result.total),
      ...plugins.map((plugin) => scoreCell(result, plugin)),
      answerCell(result),
    ]);
  const own = entries.flatMap(([name, { filters }]) => ownAnswers(name, filters));
  return lines([header, ...rows]) + (own.length === 0 ? "" : `\n${lines([["", "NODE", "FILTER", "ANSWER"], ...own])}`);
}

/**
 * Formats a plugin's score for a node, such as `75 × 2 (3)`: the normalised score, the weight, and the raw score if it
 * differs.
 */
function scoreCell({ scores }: NodeResult, plugin: string): string {
  const score = scores?.[plugin];
  if (score === undefined) return "";
  const { raw, normalised, weight } = score;
  return `${normalised} × ${weight}${raw === normalised ? "" : ` (${raw})`}`;
}

function answerCell({ status, plugin, reasons }: NodeResult): string {
  return status === "Success" ? "fits" : `${plugin}: ${reasons.join(", ")} [${status}]`;
}

function ownAnswers(name: string, filters: NodeResult["filters"]): readonly (readonly string[])[] {
  return Object.entries(filters ?? {})
    .filter(([, { status }]) => status !== "Success")
    .map(([plugin, { status, reasons }]) => ["", name, plugin, `${reasons.join(", ")} [${status}]`]);
}

function lines(rows: readonly (readonly string[])[]): string {
  return `${formatTable(rows)}\n`;
}
