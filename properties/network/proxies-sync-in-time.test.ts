import { describe, expect, test } from "vitest";
import { emptyOrderedMap, orderedMapFrom } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { proxiesSyncInTime } from "./proxies-sync-in-time.ts";
import { PROCESSES } from "./testing.ts";

const SECOND = 1_000_000;

describe("syncs of a proxy", () => {
  /** At these times, by its clock, it has something to write, or nothing. */
  const seen = (syncs: number, isPending: boolean, ...times: readonly number[]) => {
    const harness = new ClusterHarness(proxiesSyncInTime, PROCESSES);
    const pending = isPending ? orderedMapFrom([["default/web", true]]) : emptyOrderedMap();
    const config = { minSyncUs: SECOND, maxSyncUs: 30 * SECOND };
    for (const time of times) {
      const input: Loose = { kind: "timer", name: "api", now: time * SECOND, wall: 0 };
      harness.step("proxy-1", { syncs, syncedAt: 0, pending, isFullDue: false, config }, input);
    }
    return harness;
  };

  test("hold after the minimum interval, or before it", () => {
    expect(seen(1, true, 0.2, 0.9, 1).violated).toBeNull();
    expect(seen(1, false, 5, 20, 30).violated).toBeNull();
    expect(seen(0, true, 5, 20).violated, "it does not know all yet").toBeNull();
  });

  test("hold if the clock ran slower when the timer was set", () => {
    expect(seen(1, true, 1.05, 1.06, 1.09).violated).toBeNull();
    expect(seen(1, false, 31, 32, 32.9).violated).toBeNull();
  });

  test("hold if the proxy was delayed for a moment, or restarts", () => {
    expect(seen(1, true, 3, 3.2).violated).toBeNull();
    expect(seen(1, true, 3).restart("proxy-1").violated).toBeNull();
  });

  test("are violated when they follow each other too soon", () => {
    const again = (time: number) => seen(1, true, 0).step("proxy-1", { syncs: 2 }, { now: time * SECOND } as Loose);
    expect(again(1).violated).toBeNull();
    expect(again(0.4).violated).toBe("proxy-1 syncs again after 400 ms");
  });

  test("are violated when the proxy stays late", () => {
    expect(seen(1, true, 3, 3.6).violated).toBe("proxy-1 knows of changes, but has not written its rules for 3600 ms");
    expect(seen(1, false, 34, 35).violated).toMatch(/has not written its rules for 35000 ms/);
  });
});
