import { expect, test } from "vitest";
import { subjectsOf } from "./subjects.ts";

const object = (kind: string, name: string, more = {}) => ({ apiVersion: "v1", kind, metadata: { name }, ...more });
const subjects = (objects: readonly object[], text: string, workload: readonly object[] = []) =>
  subjectsOf({ system: { objects }, workload }, text);

test("an object's plain fields come first, with its deletion and its status", () => {
  const job = object("Job", "web", {
    metadata: { name: "web", deletionTimestamp: "1970-01-01T00:00:00Z" },
    spec: { selector: { matchLabels: { app: "web" } }, backoffLimit: 0 },
    status: { failed: 1 },
  });
  const fields =
    "backoffLimit 0, deletionTimestamp 1970-01-01T00:00:00Z, status.failed 1, selector.matchLabels.app web";
  expect(subjects([object("Node", "n"), job], "Job default/web fails")).toEqual([
    { name: "Job web", fields },
    { name: "Node n", fields: "" },
  ]);
});

test("of many objects, only the named ones and their owners are listed", () => {
  const many = [..."uvwxyz"].map((name) => object("Deployment", name));
  const found = subjects(many, "pod default/x-abc blocks late.", [{ atMs: 1500, objects: [object("Pod", "late")] }]);
  expect(found.map(({ name }) => name)).toEqual(["Pod late, at 1.5 s of the run", "Deployment x"]);
});

test("values that may be credentials are left out", () => {
  const data = { password: "hunter2" };
  const pod = object("Pod", "p", { spec: { containers: [{ env: [{ name: "PASSWORD", value: data.password }] }] } });
  const found = subjects([pod, object("Secret", "s", { data }), object("ConfigMap", "c", { data })], "");
  expect(found.map(({ fields }) => fields)).toEqual(["containers [{env …}]", ""]);
});
