import type { Micros } from "../../models/kernel/index.ts";
import type { Pod, Uid } from "../../models/machinery/kinds/index.ts";
import { controllerOf, isActive, keyOf, uidOf } from "../cluster/objects.ts";
import type { Owner } from "../cluster/view.ts";
import type { LeaderSession } from "../controllers/leader-session.ts";
import { answerOf, type Sync } from "../controllers/sync.ts";
import { createdBy, membersIn } from "./apps/workload-syncs.ts";

/**
 * The time for which a controller certainly keeps its expectations. It drops them after 5 min (controller_utils.go,
 * ExpectationsTimeout).
 */
const EXPECTATIONS_US: Micros = 4 * 60_000_000;

/** Returns the time until which a controller certainly keeps the expectations that a sync sets. */
export function expectsUntil({ leader, controller, moments }: Sync): Micros {
  const timeoutUs = leader.setting(controller, "expectationsTimeoutUs", EXPECTATIONS_US);
  return moments[0]!.now + Math.min(timeoutUs, EXPECTATIONS_US);
}

/**
 * Checks each request of a controller to create a pod. The check gets the owner's other active pods that the sync must
 * count: those that the cache has shown since the sync began, those that the sync has requested, and those that earlier
 * syncs have created and that the cache has not shown yet. A lagging cache therefore never causes a violation.
 */
export function checkCreations<O extends Owner>(
  session: LeaderSession,
  controller: string,
  check: (sync: Sync<O>, known: readonly Pod[], pod: Pod) => string | null,
): void {
  const violate = session.lateReporter();
  /** The pods that the cache has not shown yet, with the end of their expectations. */
  const expectedUntil = new Map<Uid, Micros>();
  session.onSeen("pods", (_key, _before, after) => after && expectedUntil.delete(uidOf(after)));
  session.listen<O>(controller, {
    answered(sync, exchange) {
      const pod = createdBy(exchange.request, "pods") && answerOf(exchange);
      if (pod && !session.view.get("pods", keyOf(pod))) expectedUntil.set(uidOf(pod), expectsUntil(sync));
    },
    requested(sync, { request, view, now }) {
      const pod = createdBy<Pod>(request, "pods");
      if (pod === null) return;
      const { owner, sent, exchanges } = sync;
      if (controllerOf(pod)?.uid !== uidOf(owner)) return;
      const answers = exchanges.flatMap((one) => (createdBy(one.request, "pods") && answerOf(one)) ?? []);
      const counted = new Set([...membersIn(sync, "pods"), ...answers].map(uidOf));
      const cached = view.membersOf<Pod>("pods", owner).filter((one) => counted.has(uidOf(one)));
      const stored = session.ledger.podsOf(uidOf(owner)).map(({ object }) => object);
      const unseen = stored.filter((one) => now < (expectedUntil.get(uidOf(one)) ?? -Infinity));
      const open = sent.slice(0, -1).filter((one) => !exchanges.includes(one));
      const requested = open.flatMap((one) => createdBy<Pod>(one.request, "pods") ?? []);
      const why = check(sync, [...cached, ...unseen, ...requested].filter(isActive), pod);
      if (why !== null)
        violate(`creates another pod for ${owner.kind} ${owner.metadata.name}${why}`, { uid: uidOf(owner) });
    },
  });
}
