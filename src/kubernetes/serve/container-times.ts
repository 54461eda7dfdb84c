import type { Machine, Micros } from "../../../models/kernel/index.ts";
import { behaviourOf, ownEnd } from "../../../models/runtime/behaviours.ts";
import type { RuntimeContainer, RuntimeState, RuntimeTypes } from "../../../models/runtime/index.ts";

/** The minimum interval at which a container runtime rechecks the wall clock while that clock is frozen. */
const LOOK_US = 50_000;

/**
 * Wraps a container runtime so that containers run for their duration by the wall clock rather than by virtual time.
 * Otherwise, `sleep 300` would end as soon as the cluster had skipped five minutes for an eviction.
 */
export function withCalendarTimes(runtime: Machine<RuntimeTypes>): Machine<RuntimeTypes> {
  return {
    ...runtime,
    step(state, input) {
      const leftUs = (container: RuntimeContainer) =>
        container.endsNow > 0 && container.endsNow <= input.now ? timeLeft(state, container, input.wall) : 0;
      if (!state.containers.some((container) => leftUs(container) > 0)) return runtime.step(state, input);
      const containers = state.containers.map((container) =>
        leftUs(container) > 0 ? { ...container, endsNow: input.now + Math.max(LOOK_US, leftUs(container)) } : container,
      );
      return runtime.step({ ...state, containers }, input);
    },
  };
}

/** Returns the wall-clock time that a container still has to run, or 0 if it is being stopped. */
function timeLeft({ config, operations }: RuntimeState, container: RuntimeContainer, wall: Micros): Micros {
  const isStopped = operations.some(
    ({ request }) => request.kind === "stopContainer" && request.containerId === container.id,
  );
  const endsAt = ownEnd(behaviourOf(config, container.image), container, container.startedAt);
  return isStopped || endsAt === 0 ? 0 : endsAt - wall;
}
