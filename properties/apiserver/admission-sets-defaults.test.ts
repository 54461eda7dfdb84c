import { expect, test } from "vitest";
import { createRequest } from "../../models/machinery/client/requests.ts";
import { type Loose, withMeta } from "../cluster/testing.ts";
import { admissionSetsDefaults } from "./admission-sets-defaults.ts";
import { creating, pod, range } from "./testing.ts";

test("a pod gets what it lacks, and keeps what it has", () => {
  const stored = (resources: Loose) => {
    const { run, id } = creating(admissionSetsDefaults, range({ default: { cpu: "1" }, defaultRequest: { cpu: "1" } }));
    return run.done(id, pod(resources)).violated;
  };
  expect(stored({ requests: { cpu: "100m" }, limits: { cpu: "1" } })).toBeNull();
  expect(stored({ requests: { cpu: "100m" } })).toMatch('limits: expected {"cpu":"1"}, got nothing');
  expect(stored({ requests: { cpu: "1" }, limits: { cpu: "1" } })).toMatch('requests.cpu: expected "100m", got "1"');
});

test("a selector gets the pod's values of its label keys", () => {
  const spread = (labelSelector: Loose) => {
    const topologySpreadConstraints = [{ labelSelector, matchLabelKeys: ["app", "absent"] }];
    return { ...pod(), spec: { ...pod().spec, topologySpreadConstraints } };
  };
  const stored = (labelSelector: Loose) => {
    const { run } = creating(admissionSetsDefaults, range({}));
    return run.done(run.call("kubectl", createRequest(spread({}))), spread(labelSelector)).violated;
  };
  expect(stored({ matchExpressions: [{ key: "app", operator: "In", values: ["web"] }] })).toBeNull();
  expect(stored({})).toMatch(/app In web/);
});

test("the defaults of several limit ranges must be those of one order", () => {
  const defaults = { a: { cpu: "1", memory: "1Gi" }, b: { cpu: "2", memory: "2Gi" }, c: { cpu: "3" } };
  const ranges = Object.entries(defaults).map(([name, one]) => withMeta(range({ default: one }), { name, uid: name }));
  const allowedWith = (memory: string) =>
    ["1", "2", "3", "4"].filter((cpu) => {
      const { run, id } = creating(admissionSetsDefaults, ...ranges);
      return run.done(id, pod({ requests: { cpu: "100m" }, limits: { cpu, memory } })).violated === null;
    });
  expect(allowedWith("1Gi")).toEqual(["1", "3"]);
  expect(allowedWith("2Gi")).toEqual(["2", "3"]);
});
