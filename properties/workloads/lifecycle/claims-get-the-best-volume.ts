import type { UpdateRequest } from "../../../models/machinery/api.ts";
import type {
  PersistentVolumeClaim as Claim,
  PersistentVolume as Volume,
} from "../../../models/machinery/kinds/index.ts";
import { findMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { capacityOf, isDeleting, keyOf, same, uidOf, versionOf } from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";
import { eachSession } from "../../controllers/leaders.ts";
import type { Sync } from "../../controllers/sync.ts";
import { expectInTime } from "./expected-actions.ts";
import {
  BINDER,
  CLAIMS,
  claimKeyOf,
  claimUidOf,
  classNameOf,
  isReservedFor,
  mismatchOf,
  provisionerOf,
  suitableVolumes,
  VOLUMES,
  wasBound,
  whyUnsuitable,
} from "./storage.ts";

/**
 * Checks that a claim is bound at once to the best volume that suits it. Among the suitable volumes, those with the
 * fewest access modes are preferred, and among them the smallest.
 */
export const claimsGetTheBestVolume: ClusterProperty = {
  id: "workloads/lifecycle/claims-get-the-best-volume",
  kind: "always",
  components: ["persistentvolume-binder"],
  summary:
    "A claim is bound at once to the best volume that suits it, gets a new one only if none does, and reports what it has.",
  source:
    "kubernetes concepts, Persistent Volumes, Binding, Provisioning; pkg/controller/volume/persistentvolume: index.go, findByClaim; pv_controller.go, syncUnboundClaim, syncBoundClaim, bind",
  monitor: eachSession((session) => {
    session.checkRequests(BINDER, (request, sync) => {
      if (request.verb === "create") return whyNotProvisioned(sync.view, request.object as Volume);
      if (request.verb !== "update") return null;
      if (request.object.metadata.resourceVersion === undefined)
        return `writes ${request.resource} ${keyOf(request.object)} without naming the version that it read`;
      return request.resource === VOLUMES ? whyNotChosen(request, sync) : whyUntrue(request, sync);
    });
    expectInTime(session, BINDER, [CLAIMS, VOLUMES, "storageclasses", "pods"], function* () {
      for (const claim of session.view.all<Claim>(CLAIMS)) {
        const what = isDeleting(claim) ? null : bindingDue(session.view, claim);
        if (what !== null) yield { what, version: versionOf(claim) };
      }
    });
  }),
};

function bindingDue(view: View, claim: Claim): string | null {
  const key = keyOf(claim);
  if (!wasBound(claim)) {
    const [volume] = suitableVolumes(view, claim);
    if (volume !== undefined) return `bound claim ${key}, which volume ${volume.metadata.name} suits`;
    return provisionerOf(view, claim) === null ? null : `provisioned a volume for claim ${key}`;
  }
  const volume = view.get<Volume>(VOLUMES, claim.spec.volumeName ?? "");
  if (hasLost(claim, volume)) return claim.status?.phase === "Lost" ? null : `marked claim ${key} as lost`;
  const isComplete = claimUidOf(volume!) === uidOf(claim) && claim.status?.phase === "Bound";
  return isComplete ? null : `completed the binding of claim ${key}`;
}

function hasLost(claim: Claim, volume: Volume | undefined): boolean {
  return volume === undefined || (volume.spec.claimRef !== undefined && claimUidOf(volume) !== uidOf(claim));
}

function whyNotProvisioned(view: View, volume: Volume): string | null {
  const claim = view.get<Claim>(CLAIMS, claimKeyOf(volume));
  const provisions = `provisions a volume for claim ${claimKeyOf(volume)}`;
  if (claim === undefined || claimUidOf(volume) !== uidOf(claim) || wasBound(claim))
    return `${provisions}, which does not wait for one`;
  const storageClass = provisionerOf(view, claim);
  if (storageClass === null) return `${provisions}, although its class does not allow that now`;
  const [suitable] = suitableVolumes(view, claim);
  if (suitable !== undefined) return `${provisions}, although volume ${suitable.metadata.name} suits it`;
  if (classNameOf(volume) !== classNameOf(claim)) return `${provisions} that has another class`;
  if (volume.spec.persistentVolumeReclaimPolicy !== (storageClass.reclaimPolicy ?? "Delete"))
    return `${provisions} without the reclaim policy of its class`;
  const mismatch = mismatchOf(volume, claim);
  return mismatch === null ? null : `${provisions} that ${mismatch}`;
}

/** Describes what is wrong with a write that reserves a volume for a claim, or returns null. */
function whyNotChosen({ object, name }: UpdateRequest, sync: Sync): string | null {
  const { view } = sync;
  const volume = sync.known<Volume>(VOLUMES, name);
  const written = object as Volume;
  if (volume === undefined || ["", claimUidOf(volume)].includes(claimUidOf(written))) return null;
  const claim = view.get<Claim>(CLAIMS, claimKeyOf(written));
  const gives = `gives claim ${claimKeyOf(written)} the volume ${name}`;
  if (claim === undefined || uidOf(claim) !== claimUidOf(written)) return `${gives}, but has not seen that claim`;
  // A bound claim gets its volume back if somebody has removed the reference.
  if (wasBound(claim)) return claim.spec.volumeName === name && !hasLost(claim, volume) ? null : `${gives} of another`;
  const unsuitable = whyUnsuitable(view, volume, claim);
  if (unsuitable !== null) return `${gives}, which ${unsuitable}`;
  const better = suitableVolumes(view, claim).find((other) => isBetter(other, volume, claim));
  return better === undefined ? null : `${gives}, although ${better.metadata.name} suits it better`;
}

function isBetter(one: Volume, two: Volume, claim: Claim): boolean {
  const modesOf = ({ spec }: Volume) => (spec.accessModes ?? []).toSorted();
  if (isReservedFor(two, claim)) return false;
  if (!same(modesOf(one), modesOf(two))) return modesOf(one).length < modesOf(two).length;
  return isReservedFor(one, claim) || capacityOf(one) < capacityOf(two);
}

/** Describes how a write of a claim contradicts the volume that the claim names, or returns null. */
function whyUntrue({ object, subresource }: UpdateRequest, sync: Sync): string | null {
  const claim = object as Claim;
  const key = keyOf(claim);
  const { volumeName = "" } = claim.spec;
  const volume = sync.known<Volume>(VOLUMES, volumeName);
  const isItsOwn = volume !== undefined && claimUidOf(volume) === uidOf(claim);
  if (subresource !== "status") {
    const before = sync.known<Claim>(CLAIMS, key);
    if (before === undefined || (wasBound(before) === wasBound(claim) && same(before.spec, claim.spec))) return null;
    return isItsOwn ? null : `binds claim ${key} to volume ${volumeName}, which does not refer to it`;
  }
  const { phase, capacity, accessModes } = claim.status ?? {};
  if (phase === "Lost") return wasBound(claim) && hasLost(claim, volume) ? null : `marks claim ${key} as lost`;
  if (phase !== "Bound") return wasBound(claim) ? `marks the bound claim ${key} as ${phase}` : null;
  if (!isItsOwn || !wasBound(claim)) return `marks claim ${key} as bound before it and its volume refer to each other`;
  const wrong =
    findMismatch("capacity", volume.spec.capacity, capacity) ??
    findMismatch("accessModes", volume.spec.accessModes, accessModes);
  return wrong && `reports for claim ${key} the wrong ${wrong}`;
}
