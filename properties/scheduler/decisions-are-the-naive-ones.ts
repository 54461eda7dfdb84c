import type { Node } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { checkDecisions, type Decided, NODES_MAX } from "./decisions.ts";
import { fitsOn } from "./feasible.ts";
import { naivePluginScores, naiveScores } from "./naive/score.ts";
import { defaultSpreadOf } from "./spread.ts";
import { describeWrongScore } from "./wrong-scores.ts";

export const decisionsAreTheNaiveOnes: ClusterProperty = {
  id: "scheduler/decisions-are-the-naive-ones",
  kind: "always",
  components: ["scheduler", "first-decisions"],
  summary: "A naive second implementation finds no better node, and none at all where the scheduler found none.",
  source: "kubernetes pkg/scheduler/schedule_one.go, schedulePod and selectHost",
  monitor: (context) =>
    checkDecisions(context, (decided) => {
      if (decided.known.cluster.nodes.length > NODES_MAX || decided.isError) return null;
      const wrong = differenceOf(decided);
      return wrong && `${decided.name} ${wrong}`;
    }),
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
  return `gets ${decision.node}, which is not the best of ${scores.join(", ")}${causeOf(decided, feasible)}`;
}

/** Returns a clause about a feasible node that was not scored, or about a wrong score, or "" if there is neither. */
function causeOf(decided: Decided, feasible: readonly Node[]): string {
  const { known, pod, decision, state } = decided;
  const scored = decision.scores.flatMap(({ node }) => feasible.filter(({ metadata }) => metadata.name === node));
  const missing = feasible.filter((node) => !scored.includes(node) && node.metadata.name !== decision.node);
  if (missing.length > 0) return `; it has no score for ${namesOf(missing)}`;
  if (scored.length < decision.scores.length) return "";
  const wrong = describeWrongScore(
    decided,
    naivePluginScores(known.cluster, pod, scored, pod, defaultSpreadOf(state, pod)),
  );
  return wrong === null ? "" : `; ${wrong}`;
}

function namesOf(nodes: readonly Node[]): string {
  return nodes.map(({ metadata }) => metadata.name).join(", ");
}
