/** Dry runs of pods and workloads at the edges of each control and version of the Pod Security Standards. */
import {
  APPARMOR_ANNOTATION_PREFIX,
  CONTAINER_SECCOMP_ANNOTATION_PREFIX,
  POD_SECCOMP_ANNOTATION,
  POD_SECURITY_LABEL_PREFIX,
} from "../../../../../../models/machinery/well-known.ts";
import { DEFAULT_CAPABILITIES, SAFE_SYSCTLS } from "../../../../../../properties/apiserver/pod-security-standards.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { mixture, sampleOf } from "../../draws.ts";
import { overlay } from "../../overlay.ts";
import { IMAGES, manifest, namespaceManifest } from "../../workloads.ts";
import type { ClusterPart, Command, FeatureContext } from "../feature.ts";
import { RESTRICTED_SPEC, SPEC_CHANGES } from "../security.ts";
import { command, inRounds } from "./rounds.ts";

const NAMESPACE = "standards";

const inSpec = (spec: object) => ({ spec });
const inMain = (container: object) => inSpec({ containers: [{ name: "main", ...container }] });
const ofMain = (securityContext: object) => inMain({ securityContext });
const ofPod = (securityContext: object) => inSpec({ securityContext });
const ofEither = (context: object) => [ofPod(context), ofMain(context)];
const annotated = (key: string, value: string) => ({ metadata: { annotations: { [key]: value } } });
const sysctls = (...names: readonly string[]) => ofPod({ sysctls: names.map((name) => ({ name, value: "1" })) });
const adding = (...add: readonly string[]) => ofMain({ capabilities: { add } });
/** Combines several changes into one. A change is a partial object for `overlay`, or a list of them. */
const joined = (...changes: readonly object[]): object => changes.flat();
const changed = (base: object, ...changes: readonly object[]) => changes.flat().reduce(overlay, base);

const PROFILES = [{ type: "RuntimeDefault" }, { type: "Unconfined" }, { type: "Localhost", localhostProfile: "a" }];
const WITHOUT_SECCOMP = ofPod({ seccompProfile: null });
const MAY_ESCALATE = ofMain({ allowPrivilegeEscalation: null });
const KEEPS_CAPABILITIES = ofMain({ capabilities: null });
const FOR_WINDOWS = joined(inSpec({ os: { name: "windows" } }), WITHOUT_SECCOMP, MAY_ESCALATE, KEEPS_CAPABILITIES);

const SECCOMP_ANNOTATIONS = [
  POD_SECCOMP_ANNOTATION,
  ...["main", "absent"].map((name) => CONTAINER_SECCOMP_ANNOTATION_PREFIX + name),
].flatMap((key) =>
  ["unconfined", "runtime/default", "docker/default", "localhost/a"].map((value) =>
    joined(WITHOUT_SECCOMP, annotated(key, value)),
  ),
);

const HOSTS = [{ host: "a" }, {}]
  .flatMap((host) => [{ httpGet: { port: 80, ...host } }, { tcpSocket: { port: 80, ...host } }])
  .flatMap((action) => [
    ...["livenessProbe", "readinessProbe", "startupProbe"].map((probe) => inMain({ [probe]: action })),
    ...["postStart", "preStop"].map((hook) => inMain({ lifecycle: { [hook]: action } })),
  ]);

/**
 * Changes to a pod that meets the restricted standard, keyed by the minor version that judges them differently from the
 * previous version.
 */
const BY_VERSION: ReadonlyMap<number, readonly object[]> = new Map<number, readonly object[]>([
  [8, [MAY_ESCALATE, ofMain({ allowPrivilegeEscalation: true })]],
  [
    19,
    [
      ...SECCOMP_ANNOTATIONS,
      ...PROFILES.flatMap((seccompProfile) => ofEither({ seccompProfile })),
      joined(WITHOUT_SECCOMP, ofMain({ seccompProfile: PROFILES[0] })),
    ],
  ],
  [22, [KEEPS_CAPABILITIES, adding("NET_BIND_SERVICE"), adding(...DEFAULT_CAPABILITIES), adding("SYS_ADMIN")]],
  [23, [0, 1].flatMap((runAsUser) => ofEither({ runAsUser }))],
  [25, [FOR_WINDOWS, joined(FOR_WINDOWS, inSpec({ os: { name: "linux" } }))]],
  ...[...SAFE_SYSCTLS]
    .filter(([first]) => first > 0)
    .map(([first, names]) => [first, names.map((one) => sysctls(one))] as const),
  [31, ofEither({ seLinuxOptions: { type: "container_engine_t" } })],
  [34, HOSTS],
  [
    35,
    [
      ...["Unmasked", "Default"].map((procMount) => ofMain({ procMount })),
      ...[null, false].map((runAsNonRoot) => ofPod({ runAsNonRoot })),
      ofMain({ runAsUser: 0 }),
    ].map((change) => joined(change, inSpec({ hostUsers: false }))),
  ],
]);

const SAFE_VOLUMES = {
  configMap: { name: "a" },
  csi: { driver: "a" },
  downwardAPI: {},
  emptyDir: {},
  ephemeral: {
    volumeClaimTemplate: { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } },
  },
  image: { reference: "a:1" },
  persistentVolumeClaim: { claimName: "a" },
  projected: { sources: [] },
  secret: { secretName: "a" },
};
const mounting = (sources: object) =>
  inSpec({ volumes: Object.entries(sources).map(([type, source]) => ({ name: type.toLowerCase(), [type]: source })) });

const CHANGES: readonly object[] = [
  ...SPEC_CHANGES.map(inSpec),
  ...["hostPID", "hostIPC"].flatMap((field) => [true, false].map((value) => inSpec({ [field]: value }))),
  ...[SAFE_VOLUMES, { nfs: { server: "a", path: "/" } }].map(mounting),
  sysctls(...SAFE_SYSCTLS.get(0)!),
  sysctls("kernel.msgmax"),
  sysctls("kernel.shm_rmid_forced", "net.core.somaxconn"),
  ...PROFILES.flatMap((appArmorProfile) => ofEither({ appArmorProfile })),
  ...["unconfined", "runtime/default", "localhost/a", ""].map((value) =>
    annotated(`${APPARMOR_ANNOTATION_PREFIX}main`, value),
  ),
  ...["container_t", "container_init_t", "container_kvm_t", "spc_t"].map((type) =>
    ofMain({ seLinuxOptions: { type } }),
  ),
  ...["type", "user", "role", "level"].map((field) => ofPod({ seLinuxOptions: { [field]: "a" } })),
  ...[true, false].flatMap((hostProcess) =>
    ofEither({ windowsOptions: { hostProcess } }).map((one) => joined(one, inSpec({ hostNetwork: hostProcess }))),
  ),
  ...[true, false].map((privileged) => ofMain({ privileged, allowPrivilegeEscalation: null })),
  inMain({ ports: [{ containerPort: 80 }] }),
  joined(ofPod({ runAsNonRoot: null }), ofMain({ runAsNonRoot: true })),
  joined(ofPod({ runAsNonRoot: false }), ofMain({ runAsNonRoot: true })),
  joined(ofPod({ runAsNonRoot: null }), inSpec({ hostUsers: true })),
];

const selector = { matchLabels: { app: "tried" } };

/**
 * Generates a pod with these changes, or a workload with that pod as its template. Pod Security can reject only the pod
 * itself.
 */
function holderOf(changes: readonly object[]): Arbitrary<ManifestSpec> {
  const template = changed({ metadata: { labels: selector.matchLabels }, spec: RESTRICTED_SPEC }, ...changes);
  const job = { spec: { template: changed(template, inSpec({ restartPolicy: "Never" })) } };
  const of = (apiVersion: string, kind: string, rest: object) => manifest(apiVersion, kind, NAMESPACE, "tried", rest);
  const workloads = [
    ...["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet"].map((kind) =>
      of("apps/v1", kind, { spec: { selector, template } }),
    ),
    of("v1", "ReplicationController", { spec: { template } }),
    of("v1", "PodTemplate", { template }),
    of("batch/v1", "Job", job),
    of("batch/v1", "CronJob", { spec: { schedule: "@daily", jobTemplate: job } }),
  ];
  const pod = fc.constant(of("v1", "Pod", template));
  return fc.oneof(pod, pod, fc.constantFrom(...workloads));
}

const created = (...changes: readonly object[]) => holderOf(changes).map((object) => command.create(object));

/** Returns the command that sets the namespace's Pod Security labels. A null value removes a label. */
function labelled(modes: Readonly<Record<string, string | null>>): Command {
  const labels = Object.entries(modes).map(([name, value]) => [POD_SECURITY_LABEL_PREFIX + name, value]);
  const patch = { metadata: { labels: Object.fromEntries(labels) } };
  return command.patch(namespaceManifest(NAMESPACE), patch, { dryRun: false });
}

function standardsAt(version: string | null): Arbitrary<Command> {
  return weighted<readonly [string | null, string | null]>(
    [3, ["baseline", "restricted"]],
    [3, ["restricted", null]],
    [1, ["baseline", null]],
    [1, ["privileged", "baseline"]],
    [1, [null, "restricted"]],
  ).map(([enforce, warn]) =>
    labelled({ enforce, warn, "enforce-version": version, "warn-version": warn === null ? null : version }),
  );
}

/**
 * Generates commands that create the same pods under two successive versions of the Pod Security Standards that judge
 * them differently. The standard that is set last stays in force for the requests that follow.
 */
const acrossVersions = fc.constantFrom(...BY_VERSION).chain(([minor, changes]) =>
  sampleOf(changes, 5)
    .chain((drawn) =>
      fc.tuple(
        fc.tuple(...drawn.map((change) => created(change))),
        ...[`v1.${minor - 1}`, `v1.${minor}`].map(standardsAt),
        fc.constantFrom(null, "latest", "v1.0", "v1.99").chain(standardsAt),
      ),
    )
    .map(([pods, before, since, last]) => [before!, ...pods, since!, ...pods, last!, ...pods.slice(0, 1)]),
);

/**
 * A pod that violates both the baseline and the restricted standard, and usually exists before its namespace enforces
 * either. It has a scheduling gate, so it never runs.
 */
const RESIDENT = manifest("v1", "Pod", NAMESPACE, "resident", {
  spec: {
    schedulingGates: RESTRICTED_SPEC.schedulingGates,
    automountServiceAccountToken: false,
    hostPID: true,
    containers: [{ name: "main", image: IMAGES.v1 }],
  },
});

export function podSecurityStandards(context: FeatureContext): Arbitrary<ClusterPart> {
  const others = fc.constantFrom(
    command.patch(RESIDENT, { metadata: { labels: { seen: "yes" } } }),
    ...[IMAGES.job, IMAGES.slow].map((image) => command.patch(RESIDENT, inMain({ image }))),
    ...["enforce", "audit", "warn"].flatMap((mode) => [
      labelled({ [mode]: "other" }),
      labelled({ [`${mode}-version`]: mode === "audit" ? "v1.01" : "1.30" }),
    ]),
  );
  const request = mixture([5, fc.constantFrom(...CHANGES).chain((change) => created(change))], [1, others]);
  const objects = fc.constant([namespaceManifest(NAMESPACE), RESIDENT]);
  return inRounds(context, { objects, change: acrossVersions, request, count: 10 });
}
