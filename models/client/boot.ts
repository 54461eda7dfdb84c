import { assert, type ClockReading, NO_EFFECTS, type Step } from "../kernel/index.ts";
import type { ClientConfig, ClientTypes, Session } from "./types.ts";

/**
 * Returns the initial state of a client, which remembers nothing from before a restart: calls that were in flight have
 * an unknown outcome, and its earlier leases expire. The sessions' first endpoints are spread round-robin over the
 * members.
 */
export function boot(config: ClientConfig, { now }: ClockReading): Step<ClientTypes> {
  assert(config.endpoints.length > 0 && config.sessions > 0, `${config.id} has no endpoints, or no sessions`);
  const sessions: Session[] = [];
  for (let index = 0; index < config.sessions; index++) {
    const endpoint = index % config.endpoints.length;
    sessions.push({ index, work: null, attempt: null, queue: [], endpoint, lease: null });
  }
  const state = {
    kind: "client",
    config,
    bootedAt: now,
    ids: 0,
    leases: 0,
    sessions,
    watches: [],
    seenRevision: 0,
    refusedUntil: config.endpoints.map(() => 0),
  } as const;
  return { state, effects: NO_EFFECTS };
}
