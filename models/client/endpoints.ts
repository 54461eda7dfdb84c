import type { Micros } from "../kernel/index.ts";
import type { MemberId } from "../raft/types.ts";
import type { ClientConfig, ClientState } from "./types.ts";

/**
 * How long a client waits before it reconnects to a member that refused a connection (gRPC, backoff.DefaultConfig; real
 * gRPC waits longer after further refusals).
 */
export const RECONNECT_US: Micros = 1_000_000;

/** Returns the index of the next etcd member in the client's list of endpoints, wrapping around after the last one. */
export function nextEndpoint(config: ClientConfig, endpoint: number): number {
  const next = endpoint + 1;
  return next === config.endpoints.length ? 0 : next;
}

/**
 * Returns the index of the endpoint to try after `endpoint` has rejected a call: the leader named in its hint, or else
 * the next endpoint.
 */
export function hintedEndpoint(config: ClientConfig, endpoint: number, leaderHint: MemberId | null): number {
  const hinted = leaderHint === null ? -1 : config.endpoints.indexOf(leaderHint);
  return hinted < 0 || hinted === endpoint ? nextEndpoint(config, endpoint) : hinted;
}

/**
 * Returns the index of the first endpoint, starting at `endpoint`, that has not refused a connection recently (gRPC,
 * round_robin).
 */
export function reachableEndpoint({ config, refusedUntil }: ClientState, endpoint: number, now: Micros): number {
  let candidate = endpoint;
  do {
    if (refusedUntil[candidate]! <= now) return candidate;
    candidate = nextEndpoint(config, candidate);
  } while (candidate !== endpoint);
  return endpoint;
}
