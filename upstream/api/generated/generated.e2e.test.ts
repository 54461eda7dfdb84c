import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { BUILT_IN_RESOURCES } from "../../../src/kubernetes/cluster/http/index.ts";
import { ourAnswers } from "./asking.ts";
import { stepsOf } from "./cases.ts";
import { EXAMPLES } from "./examples.ts";
import { digestOf, outcomeOf } from "./outcomes.ts";

test("every resource that takes writes has an example", () => {
  const missing = BUILT_IN_RESOURCES.filter(
    ({ verbs, apiVersion, kind }) =>
      verbs.includes("create") && !EXAMPLES.some((one) => one.apiVersion === apiVersion && one.kind === kind),
  );
  expect(missing.map(({ name }) => name)).toEqual([]);
});

test("generated requests get the status and the object that kube-apiserver gave, apart from known differences", async () => {
  const { seed, requests, different, outcomes } = JSON.parse(
    readFileSync(new URL("record.jsonl", import.meta.url), "utf8"),
  );
  const real: readonly string[] = outcomes.split(" ");
  const steps = stepsOf(seed, real.length);
  expect(digestOf(steps), "the requests have changed, so they have to be recorded again").toBe(requests);
  const news = (await ourAnswers(steps)).flatMap((answer, i) =>
    `${answer.status}:${digestOf(outcomeOf(answer))}` === real[i] || different.includes(i)
      ? []
      : [{ i, step: steps[i], real: real[i], ours: answer.body }],
  );
  expect(news.slice(0, 5)).toEqual([]);
});
