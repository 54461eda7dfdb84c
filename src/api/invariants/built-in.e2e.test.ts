import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import type { Machine, MachineTypes } from "../../../models/kernel/index.ts";
import { electionSafety } from "../../../properties/raft/election-safety.ts";
import type { Property } from "../../engine/checkers/property.ts";
import { formatOf } from "../../engine/checkers/state-format.ts";
import { SUITES } from "../../entries/built-in-suites.ts";
import { simulate } from "../../entries/simulate.ts";
import { campaign } from "./testdata/campaign.ts";

const top = fileURLToPath(new URL("../../../", import.meta.url));

/** Three processes that stay in one state. */
function threeWith(state: object, properties: readonly unknown[]) {
  const machine: Machine<MachineTypes> = {
    boot: () => ({ state, effects: [] }),
    step: () => ({ state, effects: [] }),
    disk: { empty: null, write: () => null, pieces: () => [] },
  };
  const processes = { a: {}, b: {}, c: {} };
  return simulate("three", { machine, processes, properties: properties as Property<MachineTypes>[] });
}

test("every exported property declares the state that it reads", async () => {
  const files = readdirSync(`${top}properties`, { recursive: true, encoding: "utf8" });
  const modules = await Promise.all(
    files.filter((file) => /(?<!test|testing)\.ts$/.test(file)).map((file) => import(`${top}properties/${file}`)),
  );
  const properties = modules
    .flatMap((module) => Object.values<Property<MachineTypes>>(module).flat())
    .filter((value) => typeof value?.monitor === "function" && typeof value.id === "string");
  expect(properties.length).toBeGreaterThan(200);
  expect(properties.filter((property) => formatOf(property) === undefined).map(({ id }) => id)).toEqual([]);
});

test("no property of a built-in suite accepts a user's machine", () => {
  for (const property of SUITES.flatMap(({ properties }) => properties))
    expect(() => threeWith({ isLeader: true, term: 1 }, [property]), property.id).toThrow(
      `properties: the built-in property ${property.id} reads the state of`,
    );
});

test("a custom suite is refused in its first run", () => {
  for (const { properties } of SUITES) {
    const suite = { ...threeWith({ role: "leader", term: 1 }, []), properties };
    expect(campaign(suite, 1).problems).toEqual([expect.stringMatching(/^ConditionError: the built-in property/)]);
  }
});

test("election safety still reads a state with its two fields, and a user's own monitor is not judged", () => {
  expect(campaign(threeWith({ role: "leader", currentTerm: 1 }, [electionSafety]), 1).problems).toEqual([
    "raft-election-safety in run 0: a and b both lead term 1",
  ]);
  expect(() => threeWith({}, [{ ...electionSafety, monitor: () => ({}) }])).not.toThrow();
});

test("a cluster takes the properties of Kubernetes, but not those of Raft", () => {
  const withThoseOf = (name: string) => () =>
    simulate("cluster", { cluster: {}, properties: SUITES.find((suite) => suite.name === name)!.properties });
  expect(withThoseOf("control-plane")).not.toThrow();
  expect(withThoseOf("raft")).toThrow("reads the state of a member of the Raft model");
});
