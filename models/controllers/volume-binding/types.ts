import type { PersistentVolume, PersistentVolumeClaim } from "../../machinery/kinds/index.ts";
import {
  BIND_COMPLETED_ANNOTATION as BIND_COMPLETED,
  BOUND_BY_CONTROLLER_ANNOTATION as BOUND_BY_CONTROLLER,
  CLAIM_PROTECTION_FINALIZER as CLAIM_PROTECTION,
  PROVISIONED_BY_ANNOTATION as PROVISIONED_BY,
  SELECTED_NODE_ANNOTATION as SELECTED_NODE,
  VOLUME_PROTECTION_FINALIZER as VOLUME_PROTECTION,
} from "../../machinery/well-known.ts";
import type { ControllerTurn, NO_SETTINGS, Outcome } from "../controller.ts";

export type Claim = PersistentVolumeClaim;
export type Volume = PersistentVolume;

export type VolumeTask =
  /** Writes volume and claim in turn, until both refer to each other. */
  | { readonly step: "bind"; readonly volume: Volume; readonly claim: Claim }
  | { readonly step: "provision"; readonly claim: Claim }
  /** Reads the volume that already exists under the name of the one that was to be provisioned. */
  | { readonly step: "provisioned"; readonly claim: Claim }
  /** Asks the API whether the volume that was provisioned for a claim is gone. */
  | { readonly step: "volumeRead"; readonly claim: Claim }
  /** Asks the API whether the claim of a volume is gone. */
  | { readonly step: "claimRead"; readonly volume: Volume }
  | { readonly step: "release"; readonly volume: Volume }
  | { readonly step: "reclaimRead" }
  /** Lists pods from the API to check that none uses a claim, before the claim's finalizer is removed. */
  | { readonly step: "users"; readonly claim: Claim }
  | { readonly step: "write" };

export type VolumeTurn = ControllerTurn<null, typeof NO_SETTINGS>;
export type VolumeOutcome = Outcome<VolumeTask>;

export { BIND_COMPLETED, BOUND_BY_CONTROLLER, CLAIM_PROTECTION, PROVISIONED_BY, SELECTED_NODE, VOLUME_PROTECTION };
