import { expect, test } from "vitest";
import type { ApiRequest } from "../../models/machinery/api.ts";
import { createRequest, patchRequest } from "../../models/machinery/client/requests.ts";
import { forbidden, statusResponse } from "../../models/machinery/status.ts";
import { ClusterHarness, type Loose, objectOf, podOf, withMeta } from "../cluster/testing.ts";
import { podSecurityIsEnforced } from "./pod-security-is-enforced.ts";

const labelsOf = (modes: object) =>
  Object.fromEntries(Object.entries(modes).map(([name, value]) => [`pod-security.kubernetes.io/${name}`, value]));
const podWith = (securityContext: object, image = "a:1") =>
  podOf("a", { spec: { containers: [{ name: "main", image, securityContext }] } });
const PRIVILEGED = podWith({ privileged: true });

/** The answer is a refusal with this message, or the object with these warnings. */
function violation(modes: object, request: ApiRequest, answer: string | readonly string[]) {
  const namespace = withMeta(objectOf("Namespace", "default"), { labels: labelsOf(modes) });
  const run = new ClusterHarness(podSecurityIsEnforced).put(namespace).put(PRIVILEGED);
  Object.assign(run.process("api-1").config, { disableAdmissionPlugins: [] });
  run.step("api-1", { reflector: { revision: run.revision } });
  const response: Loose =
    typeof answer === "string"
      ? statusResponse(forbidden("pods", "a", answer))
      : { kind: "object", object: "object" in request ? request.object : PRIVILEGED, warnings: answer };
  return run.answer(run.call("kubectl", request), response).violated;
}

const REFUSED = "violates PodSecurity";

test("a pod is refused exactly if it breaks the standard of its namespace", () => {
  const baseline = { enforce: "baseline" };
  expect(violation(baseline, createRequest(podWith({})), [])).toBeNull();
  expect(violation(baseline, createRequest(podWith({})), REFUSED)).toMatch(/without a reason/);
  expect(violation(baseline, createRequest(PRIVILEGED), REFUSED)).toBeNull();
  expect(violation(baseline, createRequest(PRIVILEGED), [])).toMatch(/breaks \[privileged\] of baseline:latest/);
  expect(violation({ enforce: "restricted" }, createRequest(podWith({})), [])).toMatch(/of restricted:latest/);
});

test("the version of the standard counts", () => {
  const request = createRequest(podWith({ seLinuxOptions: { type: "container_engine_t" } }));
  const admitted = (version: string) => violation({ enforce: "baseline", "enforce-version": version }, request, []);
  expect(admitted("v1.31")).toBeNull();
  expect(admitted("v1.30")).toMatch(/seLinuxOptions/);
});

test("a pod that exists is checked only for a new image", () => {
  const admitted = (patch: Loose) =>
    violation({ enforce: "baseline" }, patchRequest("pods", "default", "a", patch), []);
  expect(admitted({ metadata: { labels: { a: "b" } } })).toBeNull();
  expect(admitted({ spec: podWith({ privileged: true }, "a:2").spec })).toMatch(/privileged/);
});

test("a warning names exactly the broken controls", () => {
  const warned = (...warnings: string[]) => violation({ warn: "baseline" }, createRequest(PRIVILEGED), warnings);
  expect(warned('would violate PodSecurity "baseline:latest": privileged (main)')).toBeNull();
  expect(warned('would violate PodSecurity "baseline:latest": privileged (main), hostPort (80)')).toMatch(/hostPort/);
  expect(warned()).toMatch('controls: expected ["privileged"], got []');
});

test("a namespace cannot get an invalid standard", () => {
  const admitted = (modes: object) =>
    violation({}, patchRequest("namespaces", "", "default", { metadata: { labels: labelsOf(modes) } }), []);
  expect(admitted({ "audit-version": "v1.0" })).toBeNull();
  expect(admitted({ "audit-version": "v1.01" })).toMatch(/is not valid/);
});
