import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { TestApi } from "../../src/kubernetes/cluster/http/testing.ts";
import { digestOf, type Loose } from "./probe.ts";
import { allProbes } from "./probes.ts";
import { convert } from "./stories.ts";

const REAL = new Map<string, Loose>(
  readFileSync(new URL("answers.jsonl", import.meta.url), "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line)),
);

/** The probes whose answer has the same status, but other words. */
const OTHER_WORDS: readonly string[] = [
  // The message names the keyword, not the whole path.
  "field: items with a mistyped keyword",
  "field: further fields as a number",
  // Values are shown as JSON, not as Go prints them.
  "value: bounds 3",
  "value: patterns 1",
  // There is no `storageVersionHash`.
  "versions: discovery",
  // A warning says that the service is never called.
  "APIService: remote",
];

const BUNDLE = btoa("-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n");

test("custom resources get the answers of kube-apiserver", () => {
  const api = new TestApi({ webhooks: "webhooks" });
  api.world.lose = ({ to, message }: Loose) => {
    if (to !== "webhooks") return false;
    const outcome = { kind: "answered", review: convert(message.review) };
    api.world.tell("a", { kind: "apiReviewed", id: message.id, flight: message.flight, outcome }, to);
    return true;
  };
  const probes = allProbes({ url: "https://127.0.0.1/convert", caBundle: BUNDLE });
  expect(probes.map(({ name }) => name)).toEqual([...REAL.keys()]);
  for (const probe of probes) {
    const { name, method, path, body, settles } = probe;
    const answer = api.ask(method, path, body);
    const ours: Loose = digestOf(probe, answer.code, answer.headers["warning"], answer.body);
    if (OTHER_WORDS.includes(name)) {
      expect.soft(ours.code, name).toBe(REAL.get(name).code);
      expect.soft(ours, name).not.toEqual(REAL.get(name));
    } else expect.soft(ours, name).toEqual(REAL.get(name));
    if (settles === true) api.world.advance(200_000);
  }
});
