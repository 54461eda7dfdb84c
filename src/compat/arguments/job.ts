import type { ControllerTurn } from "../../../models/controllers/controller.ts";
import * as managing from "../../../models/controllers/job/manage.ts";
import * as observing from "../../../models/controllers/job/observe.ts";
import * as syncing from "../../../models/controllers/job/sync.ts";
import * as tracking from "../../../models/controllers/job/track.ts";
import type { JobConfig, JobState, JobTurn } from "../../../models/controllers/job/types.ts";
import { emptyOrderedMap } from "../../../models/kernel/index.ts";
import { type Released, type Upgraded, upgradeArgument, withDefaults } from "./upgrade.ts";

type ReleasedTurn = ControllerTurn<Released<JobState, "retried">, JobConfig>;

const upgradeState = withDefaults<JobState, "retried">({ retried: emptyOrderedMap() });

/**
 * Converts the context of a Job controller's step (a turn) from an earlier release's form, by upgrading its state.
 * Changes it in place, because the caller reads the new state from it.
 */
function upgradeTurn(turn: ReleasedTurn): JobTurn {
  const state = upgradeState(turn.state);
  if (state !== turn.state) turn.state = state;
  return turn as JobTurn;
}

export const created = upgradeArgument(managing.created, 0, upgradeTurn);
export const jobConfirmed = upgradeArgument(managing.jobConfirmed, 0, upgradeTurn);
export const manage = upgradeArgument(managing.manage, 0, upgradeTurn);
export const podsConfirmed = upgradeArgument(managing.podsConfirmed, 0, upgradeTurn);
export const removeActive = upgradeArgument(managing.removeActive, 0, upgradeTurn);
export const removed: Upgraded<typeof managing.removed, 0, ReleasedTurn> = upgradeArgument(
  managing.removed,
  0,
  upgradeTurn,
);
export const observe = upgradeArgument(observing.observe, 0, upgradeTurn);
export const owningJobOf = upgradeArgument(observing.owningJobOf, 0, upgradeTurn);
export const claimNext = upgradeArgument(syncing.claimNext, 0, upgradeTurn);
export const forget = upgradeArgument(syncing.forget, 0, upgradeTurn);
export const memoryOf = upgradeArgument(syncing.memoryOf, 0, upgradeTurn);
export const remember = upgradeArgument(syncing.remember, 0, upgradeTurn);
export const syncJob = upgradeArgument(syncing.syncJob, 0, upgradeTurn);
export const finalizerRemoved = upgradeArgument(tracking.finalizerRemoved, 0, upgradeTurn);
export const folded = upgradeArgument(tracking.folded, 0, upgradeTurn);
export const recorded = upgradeArgument(tracking.recorded, 0, upgradeTurn);
export const removalSeen = upgradeArgument(tracking.removalSeen, 0, upgradeTurn);
export const track = upgradeArgument(tracking.track, 0, upgradeTurn);
