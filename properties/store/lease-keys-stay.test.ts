import { expect, test } from "vitest";
import { append, mapDelete, mapSet } from "../../models/kernel/index.ts";
import type { StoreState } from "../../models/store/types.ts";
import { leaseKeysStay } from "./lease-keys-stay.ts";
import { LeaseStory, TTL_US } from "./lease-testing.ts";
import { putOf } from "./testing.ts";

const story = () => new LeaseStory(leaseKeysStay);

test("holds when a lease ends a TTL after its grant or its last renewal, by a clock that is 10 % fast", () => {
  expect(story().grant(7, "a").at(1_000_000).end(7).violated).toBeNull();
  expect(story().grant(7, "a").at(400_000).ask(7, "k1").renewed(7, "k1").at(1_400_000).end(7).violated).toBeNull();
});

test("violated when a lease ends earlier", () => {
  expect(story().grant(7, "a").at(999_000).end(7).violated).toBe(
    "m1 ends lease 7 0.999 s after its last renewal, but its TTL is 1.1 s, and nobody revoked it",
  );
  const renewed = story().grant(7).at(400_000).ask(7, "k1").at(500_000).renewed(7, "k1").at(1_399_000);
  expect(renewed.end(7).violated).toMatch(/ends lease 7 0.999 s after its last renewal/);
});

test("holds when a client has revoked the lease, or when no renewal was answered", () => {
  expect(story().grant(7, "a").revoke(7).violated).toBeNull();
  expect(story().grant(7, "a").at(900_000).ask(7, "k1").at(1_000_000).end(7).violated).toBeNull();
});

test("violated when a leader has answered a forwarded renewal, and the next leader does not know of it", () => {
  const run = story().grant(7).at(900_000).ask(7, "k1");
  run.harness.send("m1", "m2", {
    kind: "leaseAnswer",
    id: "k1",
    response: { kind: "leaseKeepAlive", revision: 1, id: 7, ttlUs: TTL_US },
  });
  expect(run.at(1_200_000).end(7).violated).toMatch(/ends lease 7 0.3 s after its last renewal/);
});

test("a key that a client moves off a lease does not belong to the lease any more", () => {
  const run = story().grant(7, "a", "b", "c").grant(8);
  run.harness.run(putOf("a", "x", { lease: 8 })).run(putOf("b", "x"));
  run.harness.run({ kind: "deleteRange", key: "c", rangeEnd: "", prevKv: false });
  expect(run.at(2_000_000).end(7).violated).toBeNull();
  expect(run.end(8).violated).toBeNull();
});

/** The end of lease 7 leaves this content, whatever the model makes of it. */
function ended(run: LeaseStory, changes: (content: StoreState) => Partial<StoreState>): string | null {
  const before = run.harness.contentAt();
  const after = { ...before, leases: mapDelete(before.leases, "7"), consistentIndex: before.consistentIndex + 1 };
  run.at(2_000_000).harness.step("m1", { raft: { application: { ...after, ...changes(before) } } });
  return run.violated;
}

test("violated when the end of a lease leaves a key, or deletes one of another lease", () => {
  expect(ended(story().grant(7), () => ({}))).toBeNull();
  expect(ended(story().grant(7, "a"), () => ({}))).toBe('lease 7 is gone, and its key "a" is not');
  const tombstone = { key: "b", value: "", createRevision: 0, modRevision: 4, version: 0, lease: 0 };
  const deletes = ({ revision, events }: StoreState) => ({
    revision: revision + 1,
    events: append(events, [tombstone]),
  });
  expect(ended(story().grant(7, "a").grant(8, "b"), deletes)).toBe('the end of lease 7 deletes "b", which is on 8');
  const other = { ...tombstone, key: "a" };
  const part = ({ revision, events, keys }: StoreState) => ({
    revision: revision + 1,
    events: append(events, [other]),
    keys: mapSet(keys, "a", [other]),
  });
  expect(ended(story().grant(7, "a", "b"), part)).toBe('lease 7 is gone, and its key "b" is not');
});
