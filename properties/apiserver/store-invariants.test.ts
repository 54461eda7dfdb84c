import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { putOf, StoreHarness } from "../store/testing.ts";
import { storeInvariants } from "./store-invariants.ts";

const sameContent = storeInvariants.find(({ id }) => id === "store/same-content") as Loose;

test("a sole member must have the same content after a restart", () => {
  const written = (value: string) => new StoreHarness(sameContent, { members: ["m1"] }).run(putOf("a", value));
  const restartedWith = (value: string) =>
    written("1")
      .crash("m1")
      .boot("m1", { raft: { application: written(value).contentAt() } });
  expect(restartedWith("1").violated).toBeNull();
  expect(restartedWith("2").violated).toMatch(/m1 does not hold what it held before/);
});
