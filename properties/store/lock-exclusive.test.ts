import { expect, test } from "vitest";
import { LeaseStory } from "./lease-testing.ts";
import { lockExclusive } from "./lock-exclusive.ts";

const story = () => new LeaseStory(lockExclusive);

const held = () => story().grant(7, "l/7").grant(8, "l/8").session("c1", 100, { id: 7, validUntil: 1100, holds: "l" });

test("holds when a lock passes on after its release, or after its holder's lease may have expired", () => {
  const given = held().session("c1", 200, null).at(100);
  expect(given.session("c2", 0, { id: 8, validUntil: 900, holds: "l" }).violated).toBeNull();
  expect(held().at(1000).session("c2", 0, { id: 8, validUntil: 900, holds: "l" }).violated).toBeNull();
});

test("violated by two holders, even if one of them is paused, or has crashed since", () => {
  const second = { id: 8, validUntil: 900, holds: "l" };
  expect(held().at(500).session("c2", 0, second).violated).toBe('c1 and c2 both hold "l", by leases 7 and 8');
  const run = held().at(500);
  run.harness.crash("c1");
  expect(run.session("c2", 0, second).violated).toMatch(/both hold/);
});

test("violated when the first holder renews an uncertain lease, and another has the lock", () => {
  const run = held().at(1000).session("c2", 0, { id: 8, validUntil: 900, holds: "l" });
  expect(run.session("c1", 1100, { id: 7, validUntil: 2100, holds: "l" }).violated).toBe(
    'c2 and c1 both hold "l", by leases 8 and 7',
  );
});

test("holds for other locks, and for sessions that only wait", () => {
  const run = held().session("c2", 0, { id: 8, validUntil: 900, holds: "k" });
  expect(run.session("c2", 1, { id: 8, validUntil: 900 }).violated).toBeNull();
});

test("violated by a running client that holds on after its lease has ended, until it lets go or crashes", () => {
  const second = { id: 8, validUntil: 5900, holds: "l" };
  const late = () => held().at(1200).session("c1", 1300, { id: 7, validUntil: 1100, holds: "l" }).at(3000);
  expect(late().session("c2", 0, second).violated).toBe('c1 and c2 both hold "l", by leases 7 and 8');
  expect(late().session("c1", 3100, null).session("c2", 0, second).violated).toBeNull();
  const run = late();
  run.harness.crash("c1");
  expect(run.session("c2", 0, second).violated).toBeNull();
});

test("a session whose lease was revoked, or whose key was deleted, has no claim", () => {
  const second = { id: 8, validUntil: 900, holds: "l" };
  expect(held().revoke(7, "c2").session("c2", 0, second).violated).toBeNull();
  const run = held();
  run.harness.run({ kind: "deleteRange", key: "l/7", rangeEnd: "", prevKv: false });
  expect(run.session("c2", 0, second).violated).toBeNull();
});
