/** Features of the default admission plugins for pods. The pods in their requests are never stored. */
import {
  MIRROR_POD_ANNOTATION,
  MOUNTABLE_SECRETS_ANNOTATION,
  REGION_LABEL,
  ZONE_LABEL,
} from "../../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { some } from "../../draws.ts";
import { anyNode } from "../../episode.ts";
import { overlay } from "../../overlay.ts";
import { IMAGES, manifest, priorityClass } from "../../workloads.ts";
import type { ClusterPart, FeatureContext } from "../feature.ts";
import { barePod } from "../lifecycle/actions.ts";
import { changing, command, inRounds } from "./rounds.ts";

const POD = barePod({ name: "tried" });

function created(...parts: readonly object[]) {
  return command.create(parts.reduce<ManifestSpec>(overlay, POD));
}

/** The names of the objects that govern the requests of a feature. */
const NAMES = ["one", "two"];

const named = (...names: readonly string[]) => names.map((name) => ({ name }));
const inMain = (container: object) => ({ containers: [{ name: "main", ...container }] });
const inInit = (container: object) => ({ initContainers: [{ name: "init", image: IMAGES.job, ...container }] });

/**
 * Returns the pod variants that refer to the Secret `name`, or that affect the mounting of the service account token.
 */
function accountUses(name: string): readonly object[] {
  const env = [{ name: "KEY", valueFrom: { secretKeyRef: { name, key: "key" } } }];
  const envFrom = [{ secretRef: { name } }];
  const volumeMounts = [{ name: "own", mountPath: "/var/run/secrets/kubernetes.io/serviceaccount" }];
  return [
    ...[{ env }, { envFrom }].flatMap((use) => [inMain(use), inInit(use)]),
    inInit({}),
    { volumes: [{ name: "secret", secret: { secretName: name } }] },
    { volumes: [{ name: "projected", projected: { sources: [{ secret: { name } }] } }] },
    { imagePullSecrets: named(name) },
    { volumes: [{ name: "own", emptyDir: {} }], ...inMain({ volumeMounts }) },
    ...[true, false].map((automountServiceAccountToken) => ({ automountServiceAccountToken })),
  ];
}

export function serviceAccounts(context: FeatureContext): Arbitrary<ClusterPart> {
  const account = (name: string) =>
    fc
      .tuple(
        fc.constantFrom({}, { automountServiceAccountToken: true }, { automountServiceAccountToken: false }),
        weighted([3, "true"], [1, "false"]),
        some(["red", "blue"], 0, 1),
        some(["red", "blue"], 0, 1),
      )
      .map(([mounting, isLimited, secrets, pulled]) =>
        manifest("v1", "ServiceAccount", "default", name, {
          metadata: { annotations: { [MOUNTABLE_SECRETS_ANNOTATION]: isLimited } },
          secrets: named(...secrets),
          imagePullSecrets: named(...pulled),
          ...mounting,
        }),
      );
  const mirror = {
    metadata: { annotations: { [MIRROR_POD_ANNOTATION]: "hash" } },
    spec: { nodeName: context.cast.nodes[0] },
  };
  const request = fc
    .tuple(
      weighted([4, "one"], [4, "two"], [1, "absent"], [3, undefined]),
      fc.constantFrom("red", "blue").chain((secret) => some(accountUses(secret))),
      fc.nat(11),
    )
    .map(([serviceAccountName, uses, chance]) =>
      created(
        { spec: { serviceAccountName } },
        ...uses.map((spec) => ({ spec })),
        chance < (serviceAccountName ? 1 : 6) ? mirror : {},
      ),
    );
  return inRounds(context, { ...changing(NAMES.map(account)), request, count: 10 });
}

/** Example tolerations, some of which are supersets of others. */
const TOLERATIONS: readonly object[] = [
  { key: "sandbox", operator: "Exists" },
  { key: "sandbox", operator: "Exists", effect: "NoSchedule" },
  { key: "sandbox", operator: "Equal", value: "strict" },
  { key: "sandbox", operator: "Equal", value: "loose", effect: "NoExecute" },
  { key: "gpu", operator: "Exists", effect: "NoExecute" },
  { key: "sandbox", operator: "Exists", effect: "NoExecute", tolerationSeconds: 10 },
];

/**
 * The example tolerations for pods. Unlike those for a RuntimeClass, they may include two that differ only in their
 * duration.
 */
const TOLERATIONS_OF_PODS: readonly object[] = [
  ...TOLERATIONS,
  ...[5, 20].map((tolerationSeconds) => ({ ...TOLERATIONS.at(-1), tolerationSeconds })),
  { operator: "Exists", effect: "NoSchedule" },
];

export function runtimeClasses(context: FeatureContext): Arbitrary<ClusterPart> {
  const selector = fc.constantFrom(undefined, undefined, { sandbox: "strict" }, { sandbox: "loose" }, { disk: "ssd" });
  const scheduling = fc.record({ nodeSelector: selector, tolerations: some(TOLERATIONS) });
  const overhead = fc.constantFrom({}, ...["500m", "1"].map((cpu) => ({ overhead: { podFixed: { cpu } } })));
  const runtimeClass = (name: string) =>
    fc
      .tuple(overhead, scheduling)
      .map(([more, scheduling]) =>
        overlay(manifest("node.k8s.io/v1", "RuntimeClass", "", name, { handler: name, ...more }), { scheduling }),
      );
  const request = fc
    .tuple(
      weighted([4, "one"], [4, "two"], [1, "absent"], [1, undefined]),
      weighted([4, undefined], [1, { cpu: "0.5" }], [1, { cpu: "1" }]),
      fc.record({ nodeSelector: selector, tolerations: some(TOLERATIONS_OF_PODS, 0, 3) }),
    )
    .map(([runtimeClassName, overhead, drawn]) => created({ spec: { runtimeClassName, overhead, ...drawn } }));
  return inRounds(context, { ...changing(NAMES.map(runtimeClass)), request, count: 8 });
}

const PREEMPTION_POLICIES = ["Never", "PreemptLowerPriority"];

export function preemptionPolicies(context: FeatureContext): Arbitrary<ClusterPart> {
  const versions = NAMES.map((name) =>
    fc
      .constantFrom(...PREEMPTION_POLICIES)
      .map((preemptionPolicy) => priorityClass(name, { value: 10, preemptionPolicy })),
  );
  const request = fc
    .record({
      priorityClassName: fc.constantFrom("one", "two", undefined),
      preemptionPolicy: fc.constantFrom(...PREEMPTION_POLICIES),
    })
    .map((spec) => created({ spec }));
  return inRounds(context, { ...changing(versions), request, count: 2 });
}

/** Pods are created on nodes whose region changes, and a pod is resized up to the size of its node and beyond. */
export function placedPods(context: FeatureContext): Arbitrary<ClusterPart> {
  const containersWith = (cpu: string, memory: string) => [
    { name: "main", image: IMAGES.job, resources: { requests: { cpu, memory } } },
  ];
  // The pod finishes immediately, because the simulated kubelets cannot resize a running container.
  const resident = barePod(
    { name: "resident" },
    {
      nodeName: context.cast.nodes[0],
      restartPolicy: "Never",
      automountServiceAccountToken: false,
      containers: containersWith("100m", "64Mi"),
    },
  );
  const { cpu, memory } = context.system.node;
  const resize = fc
    .tuple(fc.constantFrom("200m", `${cpu}`, "1000"), fc.constantFrom("128Mi", `${memory}`, "1Ti"))
    .map((size) =>
      command.patch(resident, { spec: { containers: containersWith(...size) } }, { subresource: "resize" }),
    );
  const creation = fc
    .tuple(
      fc.option(anyNode(context), { nil: undefined }),
      fc.constantFrom({}, { [ZONE_LABEL]: "own" }, { [REGION_LABEL]: "own" }),
    )
    .map(([nodeName, labels]) => created({ metadata: { labels }, spec: { nodeName } }));
  const change = fc.tuple(anyNode(context), fc.constantFrom("north", "south", null)).map(([node, region]) => {
    const metadata = { labels: { [REGION_LABEL]: region } };
    return [command.patch(manifest("v1", "Node", "", node), { metadata }, { dryRun: false })];
  });
  return inRounds(context, { objects: fc.constant([resident]), change, request: fc.oneof(resize, creation), count: 4 });
}
