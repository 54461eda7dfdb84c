import { scaledValue } from "../../../../../models/machinery/int-or-string.ts";
import type {
  Deployment,
  HorizontalPodAutoscaler,
  KubeObject,
  PersistentVolumeClaim,
} from "../../../../../models/machinery/kinds/index.ts";
import { sumBy } from "../../../../engine/simulator/collections.ts";
import { allowsManyNodes } from "../../../cluster/driver/disks.ts";
import { displayNameOf } from "../../../cluster/driver/names.ts";
import { desiredPodCount } from "../../../cluster/manifests/index.ts";
import { claimNamesOf, containersOf, mountsOf, volumesOf } from "../selection.ts";
import type { Fact, Quorum } from "../types.ts";
import { imageNameOf, isMonitoring, knownProgramOf } from "./known-programs.ts";
import { type Configured, findSetting, type Setting, withoutFiles } from "./settings.ts";

/** Matches settings that are typical of programs built on Raft, and so suggest a quorum. */
const VOTES = /^-*(\w+_)?(initial[-_]cluster|bootstrap[-_]expect|raft[-_.](peers|join|port|addr\w*|bind\w*))=/i;
const SENTINEL_PORT = 26_379;

export function inferQuorum(
  workload: KubeObject,
  containers: readonly Configured[],
  objects: readonly KubeObject[],
): Fact<Quorum> | null {
  if (workload.kind !== "StatefulSet" && workload.kind !== "Deployment") return null;
  const evidence = containers.map(whyItVotes).find((one) => one !== null);
  const voters = [workload, ...objects.filter((other) => isArbiterOf(workload, other))];
  const members = sumBy(voters, (one) => podCountOf(one, objects));
  const value = quorumOf(voters.map(displayNameOf), members);
  return evidence === undefined || podCountOf(workload, objects) < 2 ? null : { value, ...evidence };
}

/** Returns the number of pods that a workload asks for, or to which its autoscaler raises it. */
export function podCountOf(workload: KubeObject, objects: readonly KubeObject[]): number {
  return Math.max(desiredPodCount(workload), autoscalerOf(workload, objects)?.spec.minReplicas ?? 0);
}

/** @param majority the number of members that have to run. Defaults to more than half of them */
export function quorumOf(workloads: readonly string[], members: number, majority?: number): Quorum {
  return majority === undefined
    ? { workloads, members, majority: Math.floor(members / 2) + 1 }
    : { workloads, members, majority, isFixed: true };
}

function whyItVotes({ container, field, settings }: Configured): Omit<Fact<never>, "value"> | null {
  const { votes } = knownProgramOf(container);
  const image = `image ${imageNameOf(container)}`;
  if (votes === true) return { evidence: image, field: `${field}.image` };
  if (/redis|valkey/.test(image) && container.ports?.some(({ containerPort }) => containerPort === SENTINEL_PORT))
    return { evidence: `port ${SENTINEL_PORT} of Sentinel`, field: `${field}.ports` };
  const setting = votes === undefined ? findSetting(withoutFiles(settings), VOTES) : findSetting(settings, votes);
  if (setting === undefined) return null;
  return { evidence: votes === undefined ? setting.evidence : `${image}, ${setting.evidence}`, field: setting.field };
}

/** Returns whether `other` is the arbiter of `workload`. An arbiter, as in MongoDB, votes but stores no data. */
function isArbiterOf(workload: KubeObject, other: KubeObject): boolean {
  const { name, namespace } = workload.metadata;
  return (
    other.kind === workload.kind && other.metadata.namespace === namespace && other.metadata.name === `${name}-arbiter`
  );
}

/** Matches the system folders of a node, which node agents mount. They hold none of the program's own data. */
const OF_THE_SYSTEM =
  /^\/($|(proc|sys|dev|etc|run|lib|usr|tmp|boot|opt\/cni|var\/(run|log|lib\/(kubelet|docker|containerd)))\b)/;
/** Matches workload names that suggest a data store. Used for programs whose image is not known. */
const STORE_NAME = /(^|-)(db|database|redis|valkey|postgres|postgresql|mysql|mariadb|mongo|mongodb)$/;
const EMBEDDED_DATABASE = /sqlite|jdbc:h2:|DB_(TYPE|VENDOR)=h2$/i;
/** Matches a setting that turns leader election off. A flag without a value has an empty text. */
const NO_ELECTION =
  /leader[-_.]?elect(ion)?([-_.]enabled?)?(?<!disable.*)=(false|0|no|off)\b|(disable[-_.]leader[-_.]?elect(ion)?|leader[-_.]?elect(ion)?[-_.]disabled?)=(true|1|$)/im;
/**
 * The reason that reports give when a workload is inferred to need a single instance only from its rollout strategy.
 * This is the weakest evidence, because the strategy may have been chosen by mistake.
 */
export const STRATEGY_SAYS_SINGLE = "its rollout strategy says that two pods of it must not run at a time";

/**
 * Infers whether a workload must run as a single instance, so that more pods would break it instead of making it more
 * available. Returns the reason, or null. This does not apply to programs with a quorum, which replicate their data.
 */
export function inferSingle(
  workload: KubeObject,
  containers: readonly Configured[],
  objects: readonly KubeObject[],
): Fact<string> | null {
  if (workload.kind === "DaemonSet" || workload.kind === "Pod") return null;
  const because = (value: string, { evidence, field }: Pick<Setting, "evidence" | "field">) => ({
    value,
    evidence,
    field,
  });
  const inVolumes = (evidence: string) => ({ evidence, field: "spec.template.spec.volumes" });
  const claim = singleNodeClaimOf(workload, objects);
  if (claim !== null)
    return because(`pods on two nodes cannot share its volume ${claim} (ReadWriteOnce)`, inVolumes(`claim ${claim}`));
  // If the manifests already ask for several pods, assume that their authors made the pods work together.
  if (desiredPodCount(workload) > 1) return null;
  const own = "each pod would have data of its own";
  const isStore = (name: string) => `it looks like a store (${name}), and ${own}`;
  const folder = writtenFolderOf(workload);
  if (folder !== null) return because(`it writes to ${folder} on its node, so ${own}`, inVolumes("hostPath"));
  for (const { container, field, settings } of containers) {
    const name = imageNameOf(container);
    if (knownProgramOf(container).keepsData)
      return because(isStore(name), { evidence: `image ${name}`, field: `${field}.image` });
    const database = findSetting(settings, EMBEDDED_DATABASE);
    if (database !== undefined)
      return because("it has an embedded database, which several pods cannot share", database);
    const election = findSetting(settings, NO_ELECTION);
    if (election !== undefined)
      return because("leader election is off, so each pod would act as the only leader", election);
  }
  const { name } = workload.metadata;
  if (STORE_NAME.test(name)) return because(isStore(name), { evidence: "its name", field: "metadata.name" });
  if (isRecreated(workload))
    return because(STRATEGY_SAYS_SINGLE, { evidence: "strategy Recreate", field: "spec.strategy.type" });
  const isScaled = (autoscalerOf(workload, objects)?.spec.maxReplicas ?? 1) > 1;
  if (workload.kind !== "Deployment" || surgesInRollouts(workload, 1) || isScaled) return null;
  return because(STRATEGY_SAYS_SINGLE, { evidence: "maxSurge: 0", field: "spec.strategy.rollingUpdate.maxSurge" });
}

/** Whether the image or the name of a workload suggests a database or a message broker. */
export function looksLikeStore(workload: KubeObject): boolean {
  return (
    containersOf(workload).some((one) => knownProgramOf(one).keepsData && !isMonitoring(one)) ||
    STORE_NAME.test(workload.metadata.name)
  );
}

export function isRecreated(workload: KubeObject): boolean {
  return (workload as Deployment).spec.strategy?.type === "Recreate";
}

/** Matches the images of web servers and proxies that keep no state of their own. */
const STATELESS = /^(nginx|nginx-unprivileged|haproxy|envoy)$/;
/** Matches a setting that turns leader election on. A flag without a value has an empty text. */
const ELECTS_LEADER = /^(?!.*disable)(--[\w-]*leader-elect(ion)?=(true)?|\w*leader_elect(ion)?(_enabled)?=true)$/i;

/** Returns the evidence that several pods of a workload work as one service, or null if the manifests have none. */
export function inferScalable(
  workload: KubeObject,
  containers: readonly Configured[],
  objects: readonly KubeObject[],
): Fact<true> | null {
  if (desiredPodCount(workload) > 1) return { value: true, evidence: "its replicas", field: "spec.replicas" };
  const autoscaler = autoscalerOf(workload, objects);
  if (autoscaler !== null && autoscaler.spec.maxReplicas > 1)
    return { value: true, evidence: `autoscaler ${autoscaler.metadata.name}` };
  const settings = containers.flatMap((one) => withoutFiles(one.settings));
  const election = findSetting(settings, ELECTS_LEADER);
  if (election !== undefined) return { value: true, evidence: election.evidence, field: election.field };
  const images = containers.map(({ container }) => imageNameOf(container));
  const hasClaim = claimNamesOf(workload).length > 0;
  const isStateless = images.length > 0 && images.every((name) => STATELESS.test(name)) && !hasClaim;
  return isStateless ? { value: true, evidence: `image ${images[0]}` } : null;
}

export function autoscalerOf(
  { kind, metadata }: KubeObject,
  objects: readonly KubeObject[],
): HorizontalPodAutoscaler | null {
  const found = objects
    .filter((one): one is HorizontalPodAutoscaler => one.kind === "HorizontalPodAutoscaler")
    .filter((one) => one.metadata.namespace === metadata.namespace)
    .find(({ spec }) => spec.scaleTargetRef.kind === kind && spec.scaleTargetRef.name === metadata.name);
  return found ?? null;
}

/** Returns a folder of its node to which a workload writes its own data, or null. */
export function writtenFolderOf(workload: KubeObject): string | null {
  const mounts = containersOf(workload).flatMap(mountsOf);
  const found = volumesOf(workload).find(
    ({ name, hostPath }) =>
      hostPath?.path !== undefined &&
      !OF_THE_SYSTEM.test(hostPath.path) &&
      mounts.some((mount) => mount.name === name && mount.readOnly !== true),
  );
  return found?.hostPath?.path ?? null;
}

/** Returns the name of a PersistentVolumeClaim of the workload that only one node can use at a time, or null. */
export function singleNodeClaimOf(workload: KubeObject, objects: readonly KubeObject[]): string | null {
  return singleNodeClaimsOf(workload, objects)[0]?.metadata.name ?? null;
}

export function singleNodeClaimsOf(
  workload: KubeObject,
  objects: readonly KubeObject[],
): readonly PersistentVolumeClaim[] {
  const names = claimNamesOf(workload);
  return objects.filter(
    (one): one is PersistentVolumeClaim =>
      one.kind === "PersistentVolumeClaim" &&
      one.metadata.namespace === workload.metadata.namespace &&
      names.includes(one.metadata.name) &&
      !allowsManyNodes(one as PersistentVolumeClaim),
  );
}

/** Whether a rollout of a Deployment with this number of replicas starts a new pod before it stops an old one. */
export function surgesInRollouts(workload: KubeObject, replicas: number): boolean {
  if (workload.kind !== "Deployment") return false;
  const { type, rollingUpdate } = (workload as Deployment).spec.strategy ?? {};
  return type !== "Recreate" && scaledValue(rollingUpdate?.maxSurge ?? "25%", replicas, true) > 0;
}
