import type { Machine, Micros } from "../../../models/kernel/index.ts";
import { behaviourOf, ownEnd } from "../../../models/runtime/behaviours.ts";
import type { RuntimeContainer, RuntimeState, RuntimeTypes } from "../../../models/runtime/index.ts";

/** While the calendar is held, a runtime looks at it no more often than this. */
const LOOK_US = 50_000;

/**
 * A runtime whose containers run for their time by the calendar. Otherwise, `sleep 300` would end as soon as the
 * cluster has skipped five minutes for an eviction.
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

/** How much longer a container has to run. 0 if it is being stopped. */
function timeLeft({ config, operations }: RuntimeState, container: RuntimeContainer, wall: Micros): Micros {
  const isStopped = operations.some(
    ({ request }) => request.kind === "stopContainer" && request.containerId === container.id,
  );
  const endsAt = ownEnd(behaviourOf(config, container.image), container, container.startedAt);
  return isStopped || endsAt === 0 ? 0 : endsAt - wall;
}
