/** Words the cause of failed requests, and chooses the advice for it. */

import { EXCLUDE_FROM_LOAD_BALANCERS } from "../../../../models/machinery/well-known.ts";
import { entryPointName } from "../../cluster/driver/ingress.ts";
import { displayName } from "../../cluster/driver/names.ts";
import { isRecreated, STRATEGY_SAYS_SINGLE } from "../application/guesses/replication.ts";
import { RELEASE_LOST_NODES } from "../deciding-fields.ts";
import { HANDOVER_SECONDS, includesIncident, isOfNodes } from "../expectations.ts";
import { MAY_RUN_TWICE, overlapsInRollouts } from "../fix/changes.ts";
import type { ChangeKind, Risk } from "../result.ts";
import { subjectName } from "../worst.ts";
import type { Remedy, RemedyTest } from "./draft.ts";
import { assumptionOf } from "./evidence.ts";
import {
  fieldOf,
  isDownForever,
  isDownUntilRollback,
  isTolerable,
  type Loss,
  type Rule,
  ruleOf,
  secondsOf,
  shareOf,
} from "./losses.ts";
import { durationInWords } from "./wording.ts";

interface Explanation extends Pick<Risk, "field"> {
  readonly cause: string;
  readonly remedies: readonly Remedy[];
}

/** The rules whose cause is the same for every workload, with advice that no patch can carry out. */
const OF_RULES: Partial<Record<Rule, readonly [cause: string, advice: string]>> = {
  "single-pod-service": ["the Service selects one pod of the StatefulSet", "let clients use a Service of all pods"],
  "unready-endpoints": [
    "publishNotReadyAddresses: true (the Service keeps pods that are not ready)",
    "set it only on the headless Service with which the members find each other, and give clients another one",
  ],
  "restarted-node": [
    "requests from outside go to each restarting node until the load balancer's health checks fail",
    `take a node out of the load balancer before it restarts, as with the label ${EXCLUDE_FROM_LOAD_BALANCERS}`,
  ],
  "unnoticed-node": [
    "Kubernetes sends requests to the pods of a silent node until it marks the node, after about 50 s",
    "let clients retry; more replicas lower the share that fails",
  ],
};

/**
 * Returns the causes of a workload's losses, and the advice for them. A risk of a single-pod workload can have
 * several causes, and adding a second pod may not fix all of them.
 *
 * @param losses the losses of one risk, the largest first
 */
export function remediesFor(losses: readonly Loss[]): Explanation {
  const worst = losses[0]!;
  const first = explain(worst);
  if (ruleOf(worst) !== "downtime") return first;
  const isOfOther = ({ service }: Loss) => subjectName(service) !== subjectName(worst.service);
  const others = losses
    .filter((loss) => ![undefined, "kind", "spec.replicas", fieldOf(worst)].includes(fieldOf(loss)))
    // No request depends on a workload without a Service, so a gap in its metrics needs no advice.
    .filter((loss) => loss.isOfPods || !worst.isOfPods)
    .toSorted((a, b) => Number(isOfOther(a)) - Number(isOfOther(b)));
  const long = others.find((loss) => secondsOf(loss) > HANDOVER_SECONDS);
  // Even a short loss counts if each release has it.
  const routine = others.find(
    (loss) => loss.incident === "rollout" && (long === undefined || fieldOf(loss) !== fieldOf(long)),
  );
  const broken = losses.find((loss) => isDownUntilRollback(loss) && !isTolerable(loss));
  // A rollout strategy does not explain the outages in other incidents.
  const unrelated = losses.find((loss) => broken === worst && isOfNodes(loss.incident) && !isTolerable(loss));
  const causes = [worst, broken, unrelated, long, routine]
    .flatMap((loss) => (loss === undefined ? [] : { ...explain(loss), loss }))
    .filter(({ cause }, i, all) => all.findIndex((one) => one.cause === cause) === i);
  const placeOf = (loss: Loss) => {
    // A cause that each release has must not look like one of broken releases only.
    const isUsual =
      loss === broken && losses.some((one) => one.incident === "rollout" && fieldOf(one) === fieldOf(loss));
    return (isUsual ? "rollouts" : loss.incident) + (isOfOther(loss) ? ` for ${entryPointName(loss.service)}` : "");
  };
  const fixable = causes.filter(({ remedies }) => remedies.some(({ test }) => test)).map(({ loss }) => fieldOf(loss));
  const unfixed = losses.filter(
    (loss) => isDownForever(loss) && !isOfOther(loss) && (losesDiskWithZone(loss) || !fixable.includes(fieldOf(loss))),
  );
  const remedies = causes
    .flatMap((one) => one.remedies)
    .filter(({ text }, i, all) => all.findIndex((one) => one.text === text) === i)
    .map((remedy) => withCaveats(remedy, worst, unfixed));
  const { isStore, startsEmpty, wanted } = worst.workload ?? {};
  const losesData = isStore && startsEmpty && wanted === 1 && !assumptionOf(worst);
  return {
    ...first,
    cause: causes.map(({ loss, cause }) => (loss === worst ? cause : `in ${placeOf(loss)}, ${cause}`)).join("; "),
    remedies: losesData && !remedies.some(releasesNodes) ? [...remedies, ADD_VOLUME] : remedies,
  };
}

const ROLL_BACK = "test new images first; if a rollout stalls, undo it";
const ADD_VOLUME: Remedy = { text: "add a persistent volume if its data matters, because each new pod starts empty" };

function releasesNodes({ test }: Remedy): boolean {
  return test?.changes === "release-nodes";
}

/**
 * Adds the harm that the test of a remedy does not show.
 *
 * @param unfixed the endless outages of the risk that none of its tested remedies ends
 */
function withCaveats(remedy: Remedy, { workload }: Loss, unfixed: readonly Loss[]): Remedy {
  const places = unfixed.map(
    (loss) => `in ${loss.incident}${losesDiskWithZone(loss) ? " (if its disk is zonal)" : ""}`,
  );
  const caveats = [
    ...(places.length === 0 ? [] : [`still down forever ${[...new Set(places)].join(" and ")}`]),
    ...(releasesNodes(remedy) && workload?.startsEmpty
      ? ["it has no persistent volume, so any data in the pod is lost"]
      : []),
  ];
  return remedy.test === undefined || caveats.length === 0 ? remedy : { ...remedy, caveats };
}

/** Returns the cause of one loss, and the advice for it. */
export function explain(loss: Loss): Explanation {
  const [cause, text] = OF_RULES[ruleOf(loss)] ?? [];
  if (cause !== undefined) return { cause, remedies: [{ text: text! }] };
  const { wanted, decidedBy = "" } = loss.figures ?? {};
  const field = fieldOf(loss);
  if (field === undefined) return { cause: decidedBy || observedCause(loss), remedies: [] };
  // `kind` would lead to the top of the object, and the number of pods is what people can change.
  const isAlone = wanted === 1 && field === "kind" && loss.culprit.kind !== "Pod";
  const isOfVolumes = field.endsWith(".volumes");
  const why =
    isOfVolumes && loss.workload?.localData !== undefined
      ? "volumes (its data stays on its node)"
      : isOfVolumes && losesDiskWithZone(loss)
        ? "volumes (its disk stays in the lost zone)"
        : decidedBy.replace("spec.template.spec.", "");
  return {
    cause: (isAlone || (wanted === 1 && isOfVolumes) ? "one pod, and " : "") + why,
    field: isAlone ? "spec.replicas" : field,
    remedies: remediesOf(field, loss),
  };
}

/** The simulation lets any zone attach a disk, so it would show that releasing the nodes of a lost zone helps. */
function losesDiskWithZone({ incident, workload, figures }: Loss): boolean {
  return (
    figures?.remedy === RELEASE_LOST_NODES && workload?.hasDisk === true && includesIncident(["zone-lost"], incident)
  );
}

/** Says what happened to the pods, for a loss that no field of the manifests decides. */
function observedCause({ figures, culprit }: Loss): string {
  if (figures === undefined)
    return "the pods behind it stop answering, and belong to no workload resource that was measured";
  const { wanted, readyMin, belowWantedSeconds, recoveredAfterSeconds } = figures;
  if (belowWantedSeconds === 0)
    return culprit.kind === "DaemonSet"
      ? "requests still go to its pod on a node that is down"
      : "its pods stay ready, but the requests do not reach them";
  const time = recoveredAfterSeconds === null ? "forever" : `for ${durationInWords(belowWantedSeconds)}`;
  return `it lacks pods ${time}; at worst, ${readyMin} of its ${wanted} are ready`;
}

function tested(text: string, loss: Loss, changes: RemedyTest["changes"] | undefined): Remedy {
  if (changes === undefined) return { text };
  const { incident, target, culprit } = loss;
  const seconds = secondsOf(loss);
  const share = shareOf(loss);
  const service = subjectName(loss.service);
  const problem = { kind: "failures", seconds, share, service } as const;
  return { text, test: { workload: displayName(culprit), changes, incident, target, problem } };
}

function remediesOf(field: string, loss: Loss): readonly Remedy[] {
  const { workload, figures } = loss;
  const { single = "", pauseSeconds, majority = 0 } = workload ?? {};
  const { wanted, remedy, remedyChanges } = figures!;
  const isAlone = wanted === 1 && single !== "";
  if (field.endsWith("preStop") && isAlone && workload?.object.kind !== "DaemonSet")
    return [{ text: "accept the short gap, because a delay before SIGTERM would run two instances side by side" }];
  if (field.endsWith("preStop") && pauseSeconds !== undefined) {
    // Members that are not ready cannot find each other through a headless Service.
    const probe: readonly ChangeKind[] = remedyChanges?.includes("readiness") && majority === 0 ? ["readiness"] : [];
    const text = `let a preStop hook sleep for ${pauseSeconds} s or more, within terminationGracePeriodSeconds`;
    return [tested(probe.length === 0 ? text : `${text}, and add a readiness probe`, loss, ["preStop", ...probe])];
  }
  if (field.endsWith("readinessProbe") && workload !== undefined && overlapsInRollouts(workload))
    return [
      { text: "set strategy.type: Recreate and accept the gap, because two instances must not run side by side" },
    ];
  if (field.endsWith("readinessProbe") && majority > 0)
    return [{ text: remedy!, condition: "its members can find each other before they are ready" }];
  // A program that must run once has no old pod that could answer while its new version fails.
  if (isDownUntilRollback(loss) && isAlone && single !== STRATEGY_SAYS_SINGLE && /replicas|strategy/.test(field))
    return [{ text: loss.culprit.kind === "StatefulSet" ? `${ROLL_BACK}, then delete the stuck pod` : ROLL_BACK }];
  if (field === "spec.replicas" && wanted === 1 && workload !== undefined) return [moreReplicas(loss)];
  const movesPod = remedy === RELEASE_LOST_NODES || /\.(nodeName|nodeSelector|tolerations)$/.test(field);
  if (movesPod && workload?.localData !== undefined)
    return [
      {
        text: `move its data from the node to network storage first, and only then ${remedy}`,
        reason: `its data is in ${workload.localData}`,
      },
    ];
  if (losesDiskWithZone(loss))
    return [
      {
        text: "replicate its data to another zone, or accept the downtime",
        reason: "a disk usually cannot follow its pod to another zone, even if the lost nodes are deleted",
      },
    ];
  if (remedy === RELEASE_LOST_NODES) return [tested(remedy, loss, "release-nodes")];
  // Any other strategy would run two pods at a time.
  if (isAlone && field.startsWith("spec.strategy") && single !== STRATEGY_SAYS_SINGLE) return [];
  if (isAlone && field.startsWith("spec.strategy") && remedy !== undefined)
    return [{ text: remedy, condition: "two of its pods may run at a time" }];
  if (remedy !== undefined) return [tested(remedy, loss, remedyChanges)];
  if (field === "spec.strategy.type")
    return [{ text: "use RollingUpdate if two of its pods may run at a time, or accept the downtime" }];
  return /strategy/i.test(field) ? [{ text: "run enough pods that the others answer while one is replaced" }] : [];
}

/** Returns the advice for a workload with one pod. It has no reservation only if the manifests show that it is safe. */
function moreReplicas(loss: Loss): Remedy {
  const { object, single, autoscaler, budget, isScalable, nodeName } = loss.workload!;
  if (single === STRATEGY_SAYS_SINGLE) {
    const strategy = isRecreated(object) ? "Recreate" : "maxSurge: 0";
    return { text: `run more replicas only if the program allows it, which ${strategy} speaks against` };
  }
  if (single !== "")
    return {
      text: "replicate it by the program's own means, or accept the downtime; just adding replicas does harm",
      reason: single,
    };
  const how = autoscaler
    ? "set minReplicas: 2 in its autoscaler, and spread the pods over nodes and zones"
    : "run two replicas, spread over nodes and zones";
  const text = budget ? how : `${how}, with a PodDisruptionBudget`;
  const remedy =
    nodeName === undefined
      ? tested(text, loss, ["replicas", "spread", "budget"])
      : { text: `remove nodeName, and ${text}` };
  return isScalable ? remedy : { ...remedy, condition: MAY_RUN_TWICE };
}
