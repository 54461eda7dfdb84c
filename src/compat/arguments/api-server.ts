import type { Asking, Change, Webhook } from "../../../models/apiserver/admission/dynamic/types.ts";
import { callOf, reviewOf } from "../../../models/apiserver/admission/webhooks.ts";
import { contextOf } from "../../../models/apiserver/rest/chain.ts";
import * as reviews from "../../../models/apiserver/rest/reviews.ts";
import * as machine from "../../../models/apiserver/step.ts";
import * as turn from "../../../models/apiserver/turn.ts";
import type { ApiServerState } from "../../../models/apiserver/types.ts";
import type { ClockReading } from "../../../models/kernel/index.ts";
import { type Released, upgradeArgument, withDefaults } from "./upgrade.ts";

const upgradeState = withDefaults<ApiServerState, "releaseAt">({ releaseAt: 0 });

type ReleasedAsking = Asking | { readonly key: string; readonly webhook: Webhook; readonly change: Change };

function upgradeAsking(asking: ReleasedAsking, [server, flight]: Parameters<typeof reviews.askWebhook>): Asking {
  if ("call" in asking) return asking;
  const { key, webhook, change } = asking;
  return { key, call: callOf(webhook), review: (id) => reviewOf(contextOf(server, flight), id, change) };
}

export const askWebhook = upgradeArgument(reviews.askWebhook, 2, upgradeAsking);
export const step = upgradeArgument(machine.step, 1, upgradeState);

export class ServerTurn extends turn.ServerTurn {
  constructor(rules: turn.ApiRules, state: Released<ApiServerState, "releaseAt">, clock: ClockReading) {
    super(rules, upgradeState(state), clock);
  }
}
