import { expect, test } from "vitest";
import { createRequest } from "../../models/machinery/client/requests.ts";
import { forbidden, statusResponse } from "../../models/machinery/status.ts";
import { ClusterDrill, objectOf, podOf, withMeta } from "../cluster/testing.ts";
import { podSecurityIsEnforced } from "./pod-security-is-enforced.ts";

function violation(level: string, securityContext: object, isAdmitted: boolean) {
  const labels = { "pod-security.kubernetes.io/enforce": level };
  const run = new ClusterDrill(podSecurityIsEnforced).put(withMeta(objectOf("Namespace", "default"), { labels }));
  Object.assign(run.process("api-1").config, { disableAdmissionPlugins: [] });
  run.step("api-1", { reflector: { revision: run.revision } });
  const pod = podOf("a", { spec: { containers: [{ name: "main", securityContext }] } });
  const id = run.call("kubectl", createRequest(pod));
  const refusal = statusResponse(forbidden("pods", "a", "violates PodSecurity"));
  return (isAdmitted ? run.done(id, pod) : run.answer(id, refusal)).violated;
}

test("a pod is refused exactly if it breaks the standard of its namespace", () => {
  expect(violation("baseline", {}, true)).toBeNull();
  expect(violation("baseline", {}, false)).toMatch(/refuses pod default\/a, which meets baseline/);
  expect(violation("baseline", { privileged: true }, false)).toBeNull();
  expect(violation("baseline", { privileged: true }, true)).toMatch(/admits pod default\/a/);
  expect(violation("restricted", {}, true)).toMatch(/its namespace enforces restricted/);
});
