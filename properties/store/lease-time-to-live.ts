import { type Micros, mapGet } from "../../models/kernel/index.ts";
import type { LeaseId } from "../../models/store/types.ts";
import { findMismatch } from "../../src/engine/checkers/mismatch.ts";
import { liveKeys } from "./content.ts";
import { auditMembers, type MemberStep, ownAnswers } from "./steps.ts";
import type { MemberState, StoreProperty } from "./store-property.ts";

export const leaseTimeToLive: StoreProperty = {
  id: "store/lease-time-to-live",
  kind: "always",
  summary:
    "The leader tells a lease's granted TTL, the time that it has left and exactly its keys; -1 means that there is no such lease.",
  source:
    'etcd, rpc.proto, LeaseTimeToLiveResponse: "TTL is the remaining TTL in seconds for the lease [...] GrantedTTL is the initial granted time [...] Keys is the list of keys attached to this lease"',
  monitor: (context) => auditMembers(context, ["call", "leaseCall"], check),
};

function check(step: MemberStep): string | null {
  const { after, input } = step;
  for (const answer of ownAnswers(step)) {
    if (answer.kind !== "leaseTimeToLive") continue;
    const { id, grantedTtlUs, ttlUs, keys } = answer;
    if (after.raft.role !== "leader") return `tells the time of lease ${id}, although it does not lead`;
    const wrong = findMismatch("", describeLease(after, id, input.now), { grantedTtlUs, ttlUs, keys });
    if (wrong !== null) return `describes lease ${id} with the wrong ${wrong}`;
  }
  return null;
}

function describeLease({ raft, server }: MemberState, id: LeaseId, now: Micros) {
  const lease = mapGet(raft.application.leases, String(id));
  if (lease === undefined) return { grantedTtlUs: 0, ttlUs: -1, keys: [] };
  const keys = liveKeys(raft.application).flatMap(([key, kv]) => (kv.lease === id ? [key] : []));
  const clock = server.lessor.clocks.find((one) => one.id === id);
  return { grantedTtlUs: lease.ttlUs, ttlUs: clock === undefined ? null : Math.max(0, clock.expiresAt - now), keys };
}
