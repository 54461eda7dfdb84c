import type { Node } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Decided, decisionsOf, evidenceOf, NODES_MAX } from "./decisions.ts";
import { fitsOn } from "./feasible.ts";
import { naiveScores } from "./naive/score.ts";
import { defaultSpreadOf } from "./spread.ts";

export const decisionsAreTheNaiveOnes: ClusterProperty = {
  id: "scheduler/decisions-are-the-naive-ones",
  kind: "always",
  summary: "A naive second implementation finds no better node, and none at all where the scheduler found none.",
  source: "kubernetes pkg/scheduler/schedule_one.go, schedulePod and selectHost",
  monitor(context) {
    const decisions = decisionsOf(context);
    decisions.listen((decided) => {
      if (decided.known.cluster.nodes.length > NODES_MAX || decided.isError) return;
      const wrong = differenceOf(decided);
      if (wrong !== null) context.violate(`${decided.name} ${wrong}`, evidenceOf(decided));
    });
    return decisions.with();
  },
};

function differenceOf(decided: Decided): string | null {
  const { known, pod, decision } = decided;
  const feasible = known.cluster.nodes.filter((node) => fitsOn(known, pod, node));
  if (decision.node === "")
    return feasible.length === 0
      ? null
      : `gets no node, although ${namesOf(feasible)} can take it: ${decision.message}`;
  // The nominated node is tried first, without comparing it with others.
  const nominated = feasible.find(({ metadata }) => metadata.name === pod.status?.nominatedNodeName)?.metadata.name;
  if (nominated !== undefined)
    return nominated === decision.node
      ? null
      : `gets ${decision.node}, although its nominated ${nominated} can take it`;
  if (feasible.length < 2) return null;
  const totals = naiveScores(known.cluster, pod, feasible, pod, defaultSpreadOf(decided.state, pod));
  const most = Math.max(...totals);
  const at = feasible.findIndex(({ metadata }) => metadata.name === decision.node);
  if (at < 0 || totals[at] === most) return null;
  const scores = feasible.map(({ metadata }, i) => `${metadata.name} ${totals[i]}`);
  return `gets ${decision.node}, which is not the best of ${scores.join(", ")}`;
}

function namesOf(nodes: readonly Node[]): string {
  return nodes.map(({ metadata }) => metadata.name).join(", ");
}
