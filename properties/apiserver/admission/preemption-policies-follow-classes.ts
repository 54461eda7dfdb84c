import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { type Check, checkedBy } from "./writes.ts";

const PREEMPTION_POLICIES: Check = {
  plugins: ["Priority"],
  resources: ["pods"],
  verb: "create",
  refusal: /the string value of PreemptionPolicy/,
  violationOf({ asked: { spec } }, known) {
    if (!spec.preemptionPolicy) return null;
    const classes = known
      .list("priorityclasses")
      .filter((one) => (spec.priorityClassName ? one.metadata.name === spec.priorityClassName : one.globalDefault));
    // Of several default classes, the lowest counts.
    const due = classes.sort((a, b) => a.value - b.value)[0]?.preemptionPolicy ?? "PreemptLowerPriority";
    return due === spec.preemptionPolicy ? null : `its priority class has the preemption policy ${due}`;
  },
};

export const preemptionPoliciesFollowClasses: ClusterProperty = {
  id: "apiserver/admission/preemption-policies-follow-classes",
  summary: "A new pod that states a preemption policy is refused exactly if its priority class has another one.",
  source: "kubernetes plugin/pkg/admission/priority, admitPod",
  ...checkedBy(PREEMPTION_POLICIES),
};
