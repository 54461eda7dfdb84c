import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { decisionsOf, evidenceOf } from "./decisions.ts";
import { naivePluginScores, naiveScores } from "./naive/score.ts";
import { defaultSpreadOf } from "./spread.ts";
import { describeWrongScore } from "./wrong-scores.ts";

export const scoresAreExact: ClusterProperty = {
  id: "scheduler/scores-are-exact",
  kind: "always",
  components: ["scheduler", "first-decisions"],
  summary: "A node's score is what the formulas and weights of the plugins make it.",
  source:
    "kubernetes pkg/scheduler/framework/runtime/framework.go, RunScorePlugins; pkg/scheduler/apis/config/v1/default_plugins.go",
  monitor(context) {
    const decisions = decisionsOf(context);
    decisions.listen((decided) => {
      const { known, decision, state, pod } = decided;
      const { scores } = decision;
      if (scores.length === 0) return;
      const byName = new Map(known.cluster.nodes.map((node) => [node.metadata.name, node]));
      const nodes = scores.map(({ node }) => byName.get(node));
      const spread = defaultSpreadOf(state, pod);
      if (nodes.includes(undefined)) return;
      const exact = naiveScores(known.cluster, pod, nodes as never, pod, spread);
      if (scores.every(({ total }, i) => total === exact[i])) return;
      // NodeResourcesFit ignores the pod-level requests of the new pod. If that gives the pod a worse node,
      // `scheduler/decisions-are-the-naive-ones` reports it (score-ignores-pod-level-requests).
      const { resources: _, ...spec } = pod.spec;
      const without = naiveScores(known.cluster, pod, nodes as never, { ...pod, spec }, spread);
      if (scores.every(({ total }, i) => total === without[i])) return;
      const expected = naivePluginScores(known.cluster, pod, nodes as never, { ...pod, spec }, spread);
      context.violate(`for ${decided.name}, ${describeWrongScore(decided, expected)}`, {
        ...evidenceOf(decided),
        scores,
        exact,
      });
    });
    return decisions.with();
  },
};
