import type { UpdateRequest } from "../../../models/machinery/api.ts";
import type {
  PersistentVolumeClaim as Claim,
  KubeObject,
  Pod,
  PersistentVolume as Volume,
} from "../../../models/machinery/kinds/index.ts";
import { isNotFound } from "../../../models/machinery/status.ts";
import {
  BOUND_BY_CONTROLLER_ANNOTATION,
  CLAIM_PROTECTION_FINALIZER,
  PROVISIONED_BY_ANNOTATION,
  VOLUME_PROTECTION_FINALIZER,
} from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isDeleting, keyOf, uidOf, versionOf } from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";
import { eachSession } from "../../controllers/leaders.ts";
import type { Sync } from "../../controllers/sync.ts";
import { expectInTime } from "./expected-actions.ts";
import { awaits, nameOf } from "./owners.ts";
import { BINDER, CLAIMS, claimKeyOf, claimUidOf, protectors, VOLUMES } from "./storage.ts";

export const volumesAreReclaimedByPolicy: ClusterProperty = {
  id: "workloads/lifecycle/volumes-are-reclaimed-by-policy",
  kind: "always",
  components: ["persistentvolume-binder"],
  summary:
    "A volume's phase follows its claim, a released volume is deleted exactly if its policy says so, and deleted claims and volumes stay exactly while they are in use.",
  source:
    "kubernetes concepts, Persistent Volumes, Reclaiming, Storage Object in Use Protection; pkg/controller/volume: persistentvolume, syncVolume; pvcprotection; pvprotection",
  monitor: eachSession((session) => {
    session.checkRequests(BINDER, (request, sync) => {
      if (request.verb === "delete") return whyKept(request.name, sync);
      if (request.verb !== "update") return null;
      const before = sync.known(request.resource, keyOf(request.object));
      if (before === undefined) return null;
      const early = whyProtected(before, request.object, sync);
      return early ?? (request.resource === VOLUMES ? whyUntrue(before as Volume, request, sync) : null);
    });
    expectInTime(session, BINDER, [CLAIMS, VOLUMES, "pods"], function* () {
      const { view } = session;
      for (const volume of view.all<Volume>(VOLUMES)) {
        const what = volumeDue(view, volume);
        if (what !== null) yield { what, version: versionOf(volume) };
      }
      for (const claim of view.all<Claim>(CLAIMS))
        if (awaits(claim, CLAIM_PROTECTION_FINALIZER) && protectors(view.all<Pod>("pods"), claim).length === 0)
          yield { what: `let the unused claim ${keyOf(claim)} go`, version: versionOf(claim) };
    });
  }),
};

/**
 * Classifies a volume by the claim that its `claimRef` names. `free`: it names no claim's UID. `binding`: the claim
 * names no volume yet. `bound`: the claim names this one. `surplus`: the claim has another volume. `abandoned`: the
 * claim is gone, or has another volume while this one was provisioned dynamically and is to be deleted.
 */
function roleOf(volume: Volume, claim: Claim | undefined): "free" | "abandoned" | "binding" | "bound" | "surplus" {
  if (claimUidOf(volume) === "") return "free";
  if (claim === undefined || uidOf(claim) !== claimUidOf(volume)) return "abandoned";
  const { volumeName = "" } = claim.spec;
  if (volumeName === "") return "binding";
  if (volumeName === volume.metadata.name) return "bound";
  const isProvisioned = volume.metadata.annotations?.[PROVISIONED_BY_ANNOTATION] !== undefined;
  return isProvisioned && isToBeDeleted(volume) ? "abandoned" : "surplus";
}

function isToBeDeleted({ spec }: Volume): boolean {
  return spec.persistentVolumeReclaimPolicy === "Delete";
}

const PHASES = { free: "Available", abandoned: "Released", bound: "Bound" } as const;

function volumeDue(view: View, volume: Volume): string | null {
  const { name } = volume.metadata;
  const { phase } = volume.status ?? {};
  if (awaits(volume, VOLUME_PROTECTION_FINALIZER) && phase !== "Bound") return `let the unbound volume ${name} go`;
  const role = roleOf(volume, view.get<Claim>(CLAIMS, claimKeyOf(volume)));
  if (role === "binding") return null;
  if (role === "surplus") return `freed volume ${name}, whose claim has another volume`;
  if (phase !== PHASES[role] && phase !== "Failed") return `marked volume ${name} as ${PHASES[role]}`;
  return role === "abandoned" && isToBeDeleted(volume) && !isDeleting(volume)
    ? `deleted the released volume ${name}`
    : null;
}

/**
 * Classifies a PersistentVolume as free, binding, bound, surplus or abandoned (see {@link roleOf}), using the latest
 * version of its claim that the controller's sync knows.
 */
function knownRoleOf(volume: Volume, sync: Sync): ReturnType<typeof roleOf> {
  const isGone = isNotFound(sync.answerTo("get", CLAIMS, claimKeyOf(volume)));
  return roleOf(volume, isGone ? undefined : sync.known<Claim>(CLAIMS, claimKeyOf(volume)));
}

function whyKept(name: string, sync: Sync): string | null {
  const cached = sync.view.get<Volume>(VOLUMES, name);
  const live = sync.told<Volume>(VOLUMES, name);
  if (cached === undefined || !isToBeDeleted(cached)) return `deletes volume ${name} against its reclaim policy`;
  const isReleased = live?.status?.phase === "Released" || live?.status?.phase === "Failed";
  return isReleased && knownRoleOf(cached, sync) === "abandoned"
    ? null
    : `deletes volume ${name}, which is not released`;
}

function whyUntrue(before: Volume, { object, subresource, name }: UpdateRequest, sync: Sync): string | null {
  const volume = object as Volume;
  const role = knownRoleOf(before, sync);
  if (subresource !== "status") {
    if (claimUidOf(before) === "" || claimUidOf(volume) !== "") return null;
    if (role !== "surplus") return `takes volume ${name} from claim ${claimKeyOf(before)}, which has no other volume`;
    const wasReserved = before.metadata.annotations?.[BOUND_BY_CONTROLLER_ANNOTATION] === undefined;
    if (wasReserved === (claimKeyOf(volume) !== "")) return null;
    return `frees volume ${name}, and ${wasReserved ? "removes a user's" : "leaves its own"} reference to the claim`;
  }
  const { phase } = volume.status ?? {};
  const isTrue = phase === "Bound" ? role === "bound" || role === "binding" : phase === PHASES[role as "free"];
  if (!isTrue) return `marks the ${role} volume ${name} as ${phase}`;
  // A cache may lack a new claim.
  const key = claimKeyOf(before);
  const isConfirmed =
    sync.answerTo("get", CLAIMS, key) !== null || sync.view.get(CLAIMS, key)?.metadata.uid === claimUidOf(before);
  return phase !== "Released" || isConfirmed ? null : `releases volume ${name} without asking the API for its claim`;
}

/**
 * Describes why a finalizer must not be removed from a volume or claim yet, or returns null if the write is allowed.
 */
function whyProtected(before: KubeObject, after: KubeObject, sync: Sync): string | null {
  const removed = before.metadata.finalizers?.find((one) => after.metadata.finalizers?.includes(one) !== true);
  if (removed === undefined) return null;
  const removes = `removes the finalizer ${removed} of ${nameOf(before)}`;
  if (!isDeleting(before)) return `${removes}, which is not being deleted`;
  if (removed === VOLUME_PROTECTION_FINALIZER)
    return (before as Volume).status?.phase === "Bound" ? `${removes}, which is bound` : null;
  const pods = sync.listed<Pod>("pods");
  if (removed !== CLAIM_PROTECTION_FINALIZER || pods === null) return `${removes} without asking the API for its users`;
  const [user] = protectors(pods, before as Claim);
  return user === undefined ? null : `${removes}, which pod ${keyOf(user)} uses`;
}
