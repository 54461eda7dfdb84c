import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { dismissing } from "./claims.ts";
import { INCIDENTS } from "./incidents.ts";
import type { Finding } from "./result.ts";
import { RULE_IDS, withEffect } from "./rule-effects.ts";

const findingOf = (id: string): Finding => ({
  kind: "Deployment",
  namespace: "shop",
  name: "web",
  id,
  severity: "warning",
  text: "",
});

test("the manual lists exactly the rules that a statement can call harmless", () => {
  const manual = readFileSync(new URL("../../../docs/reference/check-input.md", import.meta.url), "utf8");
  const listed = manual.match(/^\|.*/gm)!.flatMap((row) => row.match(/(?<=`)[a-z-]+(?=`)/g) ?? []);
  expect(listed.toSorted()).toEqual(RULE_IDS.toSorted());
});

test("rules concern only incidents that exist", () => {
  const concerned = new Set(RULE_IDS.flatMap((id) => withEffect(findingOf(id)).concerns ?? []));
  expect(INCIDENTS.map(({ name }) => name)).toEqual(expect.arrayContaining([...concerned]));
});

test("each rule that the figures leave out has a claim of its own", () => {
  const general = dismissing(findingOf("a-new-rule"), true).claim;
  const leftOut = RULE_IDS.map((id) => withEffect(findingOf(id))).filter(
    ({ inFigures, concerns }) => inFigures === "no" && concerns?.length !== 0,
  );
  expect(leftOut.filter((one) => dismissing(one, true).claim === general)).toEqual([]);
});

test("by default, a finding concerns all incidents, and the figures leave it out", () => {
  expect(withEffect(findingOf("a-new-rule"))).toEqual({ ...findingOf("a-new-rule"), inFigures: "no" });
});
