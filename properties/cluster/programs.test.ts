import { expect, test } from "vitest";
import { DEFAULT_BEHAVIOUR } from "../../models/runtime/types.ts";
import { Programs } from "./programs.ts";
import type { Loose } from "./testing.ts";

const behaviours = [
  { image: "slow", startsAfterUs: 3_000_000 },
  { image: "hanging", hangsAfterUs: 1 },
  { image: "failing", exitsAfterUs: 1, exitCode: 1 },
  { image: "flaky", exitsAfterUs: 1, exitCode: 1, exitsTimes: 2 },
  { image: "missing", pullFails: true },
  { image: "server" },
].map((own) => ({ ...DEFAULT_BEHAVIOUR, ...own }));
const programs = new Programs({ processes: [{ config: { kind: "runtime", behaviours } }] } as Loose);

const pod = (image: string, container: Loose = {}, spec: Loose = {}): Loose => ({
  containers: [{ name: "main", image, ...container }],
  ...spec,
});
const withInit = (image: string, more: Loose = {}) => ({ initContainers: [{ name: "init", image, ...more }] });
const probe = (failureThreshold: number) => ({ periodSeconds: 1, failureThreshold });

test.each([
  [pod("slow", { livenessProbe: probe(3) }), true],
  [pod("slow", { livenessProbe: probe(4) }), false],
  [pod("slow", { livenessProbe: probe(1), startupProbe: probe(4) }), false],
  [pod("hanging"), false],
  [pod("hanging", { readinessProbe: probe(1) }), true],
  [pod("app", { imagePullPolicy: "Never" }), true],
  [pod("app", {}, withInit("failing")), true],
  [pod("app", {}, withInit("flaky")), false],
  [pod("app", {}, withInit("hanging", { restartPolicy: "Always", livenessProbe: probe(1) })), true],
  [pod("app", {}, { readinessGates: [{ conditionType: "PodScheduled" }] }), false],
  [pod("app", {}, { readinessGates: [{ conditionType: "example.com/gate" }] }), true],
])("%j never gets ready: %s", (spec, expected) => {
  expect(programs.neverReady(spec)).toBe(expected);
});

const never = { restartPolicy: "Never" };

test.each([
  [pod("failing", {}, never), undefined, false],
  [pod("failing", { restartPolicy: "OnFailure" }, never), undefined, true],
  [pod("failing", {}, { restartPolicy: "OnFailure" }), undefined, false],
  [pod("flaky", {}, { restartPolicy: "OnFailure" }), undefined, true],
  [pod("failing", {}, { ...never, ...withInit("missing") }), undefined, true],
  [pod("server", {}, never), {}, true],
  [pod("server", {}, { ...never, activeDeadlineSeconds: 5 }), {}, false],
  [pod("unknown", {}, never), undefined, true],
  [pod("unknown", {}, never), {}, false],
  [pod("unknown", { command: ["sleep", "1h"] }, never), {}, true],
  [pod("unknown", {}, never), { annotations: { "exits.seatrial/after-seconds": "0" } }, true],
])("%j with metadata %j never ends: %s", (spec, metadata, expected) => {
  expect(programs.neverEnds(spec, metadata)).toBe(expected);
});

test.each([
  [withInit("failing"), "Never", true],
  [withInit("failing"), "OnFailure", false],
  [withInit("failing", never), "Never", false],
  [withInit("flaky"), "Never", false],
  [withInit("slow", { restartPolicy: "Always", startupProbe: probe(3) }), "Never", true],
  [withInit("slow", { restartPolicy: "Always", startupProbe: probe(4) }), "Never", false],
])("an adopted pod with %j never ends in a Job with the policy %s: %s", (init, restartPolicy, expected) => {
  const spec = pod("unknown", {}, { restartPolicy: "OnFailure", ...init });
  expect(programs.neverEnds(spec, {}, { ...spec, restartPolicy })).toBe(expected);
});
