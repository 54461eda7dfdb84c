/** The suite `control-plane` with Kubernetes' own controllers in place of their models. */
import { joinNames } from "../../../engine/narration/text.ts";
import { componentRunsOf, controlPlaneSuite } from "../../suites/control-plane/suite.ts";
import type { ClusterSuite } from "../../suites/shared/suite-base.ts";
import type { RealBuild } from "../build/index.ts";
import { withRealComponents } from "../suite.ts";
import { deleteBrokenPods } from "./broken-pods.ts";
import { modelsAgree } from "./compare/models-agree.ts";
import { REAL_CONTROLLERS, realManager } from "./manager.ts";

const NAMES = Object.keys(REAL_CONTROLLERS);

/**
 * @param compares whether each sync is also made by the controller's model
 * @param applied the ids of the known findings whose fixes the controllers apply
 */
export function realControlPlane(
  build: RealBuild,
  { compares }: { readonly compares: boolean },
  applied: readonly string[] = [],
): ClusterSuite {
  const suite = withRealComponents(controlPlaneSuite, build, {
    kind: "controllerManager",
    binary: "kube-controller-manager",
    subject: `${NAMES.length} controllers`,
    components: NAMES,
    text: `The controllers ${joinNames(NAMES)} are those of ${build.origin}`,
    machine: (config) => realManager(config, { fixes: build.fixes, applied, isCompared: compares }),
    // The fix of a finding is written in another way for the model, so a run with fixes is not compared.
    properties: compares && applied.length === 0 ? [modelsAgree] : [],
    unfit: [],
    replaces: (rule) => NAMES.some((name) => rule.startsWith(`controllers/${name}/`)),
  });
  return {
    ...suite,
    probe(world, poll) {
      suite.probe(world, poll);
      deleteBrokenPods(world, poll);
    },
    componentRuns: { ...suite.componentRuns!, ...componentRunsOf(NAMES) },
  };
}
