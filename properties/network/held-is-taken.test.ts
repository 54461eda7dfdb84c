import { expect, test } from "vitest";
import { ClusterHarness } from "../cluster/testing.ts";
import { heldIsTaken } from "./held-is-taken.ts";
import { isMarked, markedIn } from "./ranges.ts";
import { PROCESSES, service } from "./testing.ts";

const range = (data: string, of = "10.96.0.0/24") => JSON.stringify({ range: of, data });
const harness = (data: string) =>
  new ClusterHarness(heldIsTaken, PROCESSES).write("/registry/ranges/serviceips", range(data));

test("the bits of a range are counted from its end", () => {
  // 0x0101: the offsets 0 and 8.
  const marked = markedIn(range("AQE="));
  expect([...marked.offsets].sort()).toEqual([0, 8]);
  expect([isMarked(marked, "10.96.0.9"), isMarked(marked, "10.96.0.2"), isMarked(marked, "10.97.0.9")]).toEqual([
    true,
    false,
    null,
  ]);
  const ports = markedIn(range("Ag==", "30000-32767"));
  expect([isMarked(ports, "30001"), isMarked(ports, "30000"), isMarked(ports, "80")]).toEqual([true, false, null]);
});

test("holds while the address of a service is marked", () => {
  const run = harness("AQE=").put(service("web"));
  expect(run.write("/registry/ranges/serviceips", range("AQA=")).violated).toBeNull();
  run.remove(service("web"));
  expect(run.write("/registry/ranges/serviceips", range("")).violated).toBeNull();
});

test("violated when a range loses the mark, or a service has an unmarked address", () => {
  const run = harness("AQE=").put(service("web"));
  expect(run.write("/registry/ranges/serviceips", range("AQ==")).violated).toBe(
    "the range serviceips is written with 10.96.0.9 as free, but service default/web has it",
  );
  expect(harness("AQ==").put(service("web")).violated).toMatch(
    /^service default\/web is written with 10\.96\.0\.9, but/,
  );
});
