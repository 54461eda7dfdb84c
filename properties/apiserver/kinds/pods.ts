/**
 * The validation and defaulting rules for pods (kubernetes pkg/apis/core/validation: ValidatePodUpdate,
 * ValidatePodStatusUpdate; v1/defaults.go, SetDefaults_Pod).
 */

import { NOT_READY_TAINT, UNREACHABLE_TAINT } from "../../../models/machinery/well-known.ts";
import { containersOf, restartsAfter } from "../../cluster/containers.ts";
import { podAffinityTermsOf, same } from "../../cluster/objects.ts";
import { ANNOTATION_RULES } from "./pod-options.ts";
import { podSpec } from "./pod-spec.ts";
import { exists, REQUIRED } from "./scheduling.ts";
import { extended, type KindRules, prepared, rule, type Shape, type Value } from "./shape.ts";
import { anything, main, sizeOf, subdomain, withSpec } from "./values.ts";

/**
 * Adds the defaults that a pod's spec gets but a pod template does not, including those from admission plugins that
 * depend on no other object.
 */
function withDefaultsOfPod(spec: Value): Value {
  const complete = ({ resources: { limits, requests, claims }, ports, ...container }: Value) => ({
    ...container,
    resources: { claims, limits, requests: limits === undefined ? requests : { ...limits, ...requests } },
    ports: ports?.map((port: Value) =>
      spec.hostNetwork ? { ...port, hostPort: port.hostPort || port.containerPort } : port,
    ),
  });
  const { tolerations = [], terminationGracePeriodSeconds: grace } = spec;
  const tolerates = (taint: string) =>
    tolerations.some(({ key, effect }: Value) => (key || taint) === taint && (effect || "NoExecute") === "NoExecute");
  const added = [NOT_READY_TAINT, UNREACHABLE_TAINT]
    .filter((key) => !tolerates(key))
    .map((key) => ({ key, operator: "Exists", effect: "NoExecute", tolerationSeconds: 300 }));
  return {
    ...spec,
    enableServiceLinks: spec.enableServiceLinks ?? true,
    terminationGracePeriodSeconds: grace < 0 ? 1 : grace,
    containers: spec.containers?.map(complete),
    initContainers: spec.initContainers?.map(complete),
    tolerations: [...tolerations, ...added],
  };
}

/**
 * Applies the changes that admission makes only to a new pod: it gets the default service account, and the preemption
 * policy of its priority class in place of its own.
 */
function asAdmitted(pod: Value): Value {
  const { metadata, spec } = pod;
  if (spec === undefined || metadata?.uid !== undefined) return pod;
  const { serviceAccountName, preemptionPolicy: _, ...rest } = spec;
  return { ...pod, spec: { ...rest, serviceAccountName: serviceAccountName || "default" } };
}

/**
 * Restores the priority and the preemption policy from the stored pod if an update omits them
 * (plugin/pkg/admission/priority, admitPod).
 */
function withPriority(pod: Value, { spec: { priority, preemptionPolicy } }: Value): Value {
  return { ...pod, spec: { priority, preemptionPolicy, ...pod.spec } };
}

/**
 * Returns the shape of the spec of a pod, as opposed to a template. The server may add pod-level resource requests,
 * which it derives from those of the containers.
 */
function specOfPod(): Shape {
  const spec = podSpec();
  const resources = spec.fields!["resources"]!;
  const fields = { ...resources.fields, requests: extended(resources.fields!["requests"]!) };
  const ungated = rule(
    "must have no node while it has gates",
    ({ nodeName, schedulingGates = [] }) => !nodeName || schedulingGates.length === 0,
    { nodeName: "a", schedulingGates: [{ name: "a" }] },
  );
  const ofClass = {
    priority: extended({ ...anything, type: "integer" }),
    preemptionPolicy: extended({ ...anything, type: "string" }),
  };
  const all = { ...spec.fields, ...ofClass, resources: { ...resources, fields } };
  return prepared({ ...spec, fields: all, rules: [...spec.rules, ungated] }, withDefaultsOfPod);
}

const selects = ({ matchLabels = {}, matchExpressions = [] }: Value, key: string) =>
  key in matchLabels || matchExpressions.some((one: Value) => one.key === key);

const spreadBy = (key: string) => ({
  metadata: { labels: { app: "a", tier: "b" } },
  spec: {
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: "a",
        whenUnsatisfiable: "DoNotSchedule",
        labelSelector: { matchLabels: { app: "a" } },
        matchLabelKeys: [key],
      },
    ],
  },
});

const placedBy = (...nodeSelectorTerms: readonly object[]) => ({
  spec: { affinity: { nodeAffinity: { [REQUIRED]: { nodeSelectorTerms } } } },
});
const termsOf = ({ affinity }: Value): readonly Value[] => affinity?.nodeAffinity?.[REQUIRED]?.nodeSelectorTerms ?? [];

/**
 * Whether a node selector term differs from the old one only by requirements appended to its lists. A term without
 * requirements must stay empty.
 */
function isNarrowed(term: Value, old: Value): boolean {
  const lists = ["matchExpressions", "matchFields"];
  if (lists.every((name) => sizeOf(old[name]) === 0)) return lists.every((name) => sizeOf(term[name]) === 0);
  return lists.every((name) => (old[name] ?? []).every((one: Value, i: number) => same(one, term[name]?.[i])));
}

/** Returns a pod's spec without the fields that an update may change. */
function fixedPartOf(spec: Value, isGated: boolean): object {
  const withoutImages = (containers: readonly Value[] = []) => containers.map((one) => ({ ...one, image: "" }));
  return {
    ...spec,
    activeDeadlineSeconds: undefined,
    tolerations: undefined,
    schedulingGates: undefined,
    containers: withoutImages(spec.containers),
    initContainers: withoutImages(spec.initContainers),
    ...(isGated && { nodeSelector: undefined, affinity: { ...spec.affinity, nodeAffinity: undefined } }),
  };
}

const gate = { name: "example.com/hold" };
const toleration = { key: "a", effect: "NoExecute", tolerationSeconds: 1 };
/**
 * Returns container statuses with the given state, for test patches of a pod's status. There is one for each container
 * name in use: `a` in the pod that runs create for these patches, and `main` in generated workloads.
 */
const states = (state: object) =>
  ["a", "main"].map((name) => ({ name, image: "a:1", imageID: "", ready: false, restartCount: 0, state }));

/** Whether every container that has terminated permanently is still reported as terminated in the new status. */
function staysEnded({ spec, status = {} }: Value, old: Value, list: string): boolean {
  return (old.status?.[list] ?? []).every(({ name, state }: Value) => {
    const now = status[list]?.find((one: Value) => one.name === name)?.state;
    const container = containersOf(spec).find((one) => one.name === name);
    if (state?.terminated === undefined || now === undefined || now.terminated !== undefined) return true;
    const restartsAll = containersOf(spec).some((one) =>
      one.restartPolicyRules?.some(({ action }) => action === "RestartAllContainers"),
    );
    return restartsAll || (container !== undefined && restartsAfter(spec, container, state.terminated.exitCode));
  });
}

export const POD: KindRules = {
  apiVersion: "v1",
  kind: "Pod",
  shape: prepared(
    withSpec(
      subdomain,
      specOfPod(),
      ...ANNOTATION_RULES,
      rule("must have a reference for each image volume", ({ spec }) =>
        (spec.volumes ?? []).every(({ image }: Value) => !image || image.reference),
      ),
      rule(
        "must not select by a label key that it adds itself",
        (pod) =>
          pod.metadata.uid !== undefined ||
          [...podAffinityTermsOf(pod), ...(pod.spec.topologySpreadConstraints ?? [])].every(
            ({ labelSelector, matchLabelKeys = [] }) =>
              matchLabelKeys.every(
                (key: string) => !(key in (pod.metadata.labels ?? {}) && selects(labelSelector, key)),
              ),
          ),
        spreadBy("app"),
        spreadBy("tier"),
      ),
      rule(
        "may have any quality of service, and state a status",
        () => true,
        ...[{}, { cpu: "500m" }].map((requests) => ({
          spec: {
            containers: [{ ...main, resources: { requests, limits: { cpu: "1", memory: "1Mi" } } }],
          },
        })),
        { status: { phase: "Running" } },
      ),
    ),
    asAdmitted,
  ),
  prepareUpdate: withPriority,
  subject: {
    spec: {
      ...placedBy({ matchExpressions: [exists("a")] }, {}).spec,
      initContainers: [{ ...main, name: "b" }],
      schedulingGates: [gate, { name: "b" }],
      activeDeadlineSeconds: 3600,
      nodeSelector: { a: "b" },
      tolerations: [toleration],
    },
  },
  changes: [
    rule(
      "must change nothing in its spec but images, its deadline, tolerations, gates, and while it is gated its placement",
      ({ spec }, { spec: old }) => {
        const isGated = sizeOf(old.schedulingGates) > 0;
        return same(fixedPartOf(spec, isGated), fixedPartOf(old, isGated));
      },
      ...[
        { containers: [{ ...main, image: "a:2" }] },
        { containers: [{ ...main, args: ["a"] }] },
        { containers: [main, { ...main, name: "c" }] },
        { initContainers: [{ name: "b", image: "a:2" }] },
        { initContainers: null },
        { terminationGracePeriodSeconds: 1 },
        { serviceAccountName: null, serviceAccount: null },
        { priority: null, preemptionPolicy: null },
        { priority: 1 },
        { preemptionPolicy: "Never" },
        { affinity: { podAffinity: { [REQUIRED]: [{ topologyKey: "a" }] } } },
      ].map((spec) => ({ spec })),
    ),
    rule(
      "must not get a later deadline",
      ({ spec }, old) => (spec.activeDeadlineSeconds ?? Infinity) <= (old.spec.activeDeadlineSeconds ?? Infinity),
      ...[null, 3599, 3601].map((activeDeadlineSeconds) => ({ spec: { activeDeadlineSeconds } })),
    ),
    rule(
      "must not get a new gate",
      ({ spec }, old) =>
        (spec.schedulingGates ?? []).every((one: Value) =>
          old.spec.schedulingGates?.some((kept: Value) => same(one, kept)),
        ),
      ...[[gate], [gate, { name: "c" }]].map((schedulingGates) => ({ spec: { schedulingGates } })),
    ),
    rule(
      "must keep its tolerations, apart from their durations",
      ({ spec }, old) =>
        old.spec.tolerations.every((kept: Value) =>
          spec.tolerations.some((one: Value) =>
            same({ ...one, tolerationSeconds: 0 }, { ...kept, tolerationSeconds: 0 }),
          ),
        ),
      ...[[], [{ ...toleration, tolerationSeconds: 2 }], [toleration, { key: "b" }]].map((tolerations) => ({
        spec: { tolerations },
      })),
    ),
    rule(
      "must only narrow its node selector",
      ({ spec }, old) =>
        Object.entries(old.spec.nodeSelector ?? {}).every(([key, value]) => spec.nodeSelector?.[key] === value),
      ...[{ a: "c" }, { a: null }, { b: "c" }].map((nodeSelector) => ({ spec: { nodeSelector } })),
    ),
    rule(
      "must only narrow its node affinity",
      ({ spec }, old) => {
        const [terms, before] = [termsOf(spec), termsOf(old.spec)];
        return (
          before.length === 0 ||
          (terms.length === before.length && before.every((term, i) => isNarrowed(terms[i], term)))
        );
      },
      placedBy({ matchExpressions: [exists("a"), exists("b")] }, {}),
      placedBy({ matchExpressions: [exists("b"), exists("a")] }, {}),
      placedBy({ matchExpressions: [exists("a")] }, { matchExpressions: [exists("a")] }),
      placedBy({ matchExpressions: [exists("a")] }),
    ),
  ],
  statusChanges: [
    rule(
      "must not revive a container that does not restart",
      (pod, old) => staysEnded(pod, old, "containerStatuses") && staysEnded(pod, old, "initContainerStatuses"),
      { status: { containerStatuses: states({ running: {} }) } },
    ),
  ],
};
