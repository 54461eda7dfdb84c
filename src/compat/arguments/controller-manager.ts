import * as turn from "../../../models/controllers/turn.ts";
import type { ControllerManagerState } from "../../../models/controllers/types.ts";
import type { ClockReading } from "../../../models/kernel/index.ts";
import { type Released, withDefaults } from "./upgrade.ts";

const upgradeState = withDefaults<ControllerManagerState, "customResources">({ customResources: [] });
const upgradeRoster = withDefaults<turn.Roster, "observingAll">({ observingAll: null });

export class ManagerTurn extends turn.ManagerTurn {
  constructor(
    clock: ClockReading,
    state: Released<ControllerManagerState, "customResources">,
    roster: Released<turn.Roster, "observingAll">,
  ) {
    super(clock, upgradeState(state), upgradeRoster(roster));
  }
}
