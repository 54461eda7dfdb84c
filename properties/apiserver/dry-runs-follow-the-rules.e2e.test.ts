/** The rules and the model must agree on every example, or runs would raise false alarms. */

import { expect, test } from "vitest";
import { apiServer, apiServerConfig } from "../../models/apiserver/index.ts";
import { withoutVersion } from "../../models/apiserver/storage/codec.ts";
import { ServerWorld } from "../../models/apiserver/testing/world.ts";
import type { ApiRequest } from "../../models/machinery/api.ts";
import { createRequest, patchRequest } from "../../models/machinery/client/requests.ts";
import { raftRules } from "../../models/raft/index.ts";
import { storeMember } from "../../models/store/index.ts";
import { testConfig } from "../../models/store/testing/cluster.ts";
import { API_SERVER_WITH_CEL } from "../../src/kubernetes/cluster/system/api-server-machine.ts";
import { ClusterHarness } from "../cluster/testing.ts";
import { dryRunsFollowTheRules } from "./dry-runs-follow-the-rules.ts";
import { merged } from "./kinds/evaluate.ts";
import { KINDS, manifestsOfRules, patchesOf, resourceOfRules, subjectOf } from "./kinds/index.ts";
import { JOB_STATES } from "./kinds/job-status.ts";

const ended = {
  name: "a",
  image: "a:1",
  imageID: "",
  ready: false,
  restartCount: 0,
  state: { terminated: { exitCode: 0 } },
};

/** By kind: other objects to change than the subject, each as a patch of it. */
const STATES: Readonly<Record<string, readonly object[]>> = {
  Job: JOB_STATES,
  Pod: ["Always", "Never"].map((restartPolicy) => ({
    spec: { restartPolicy, schedulingGates: null },
    status: { containerStatuses: [ended] },
  })),
  PersistentVolumeClaim: [{ spec: { volumeName: "b" }, status: { phase: "Bound", capacity: { storage: "1Gi" } } }],
  Node: [{ spec: { podCIDR: "10.0.0.0/24", providerID: "a" } }],
};

test.each(KINDS)("the model answers each example of a $kind as the rules say", (rules) => {
  const world = new ServerWorld();
  world.start("m1", storeMember(raftRules), testConfig("m1", ["m1"], { watchWindow: 1000 }));
  world.start("a", rules.needsCel ? API_SERVER_WITH_CEL : apiServer, apiServerConfig("a", ["m1"]));
  world.advance(5_000_000);
  const run = new ClusterHarness(dryRunsFollowTheRules);
  if (rules.needsCel) Object.assign(run.process("api-1").config, { disableAdmissionPlugins: [] });
  if (rules.definition !== undefined) {
    const definition = withoutVersion(world.object("a", createRequest(rules.definition)));
    run.write(
      `/registry/apiextensions.k8s.io/customresourcedefinitions/${definition.metadata.name}`,
      JSON.stringify(definition),
    );
    run.step("api-1", { reflector: { revision: run.revision } });
  }
  const wrong: string[] = [];
  const codes = new Set<number>();
  const tryOut = (request: ApiRequest, body: unknown) => {
    const dryRun = { ...request, dryRun: true };
    const response = world.call("a", dryRun);
    codes.add(response.kind === "status" ? response.status.code : 200);
    run.answer(run.call("kubectl", dryRun), response);
    wrong.push(...run.violations.splice(0).map((why) => `${why}: ${JSON.stringify(body)}`));
  };
  const manifests = manifestsOfRules(rules, "default");
  for (const manifest of manifests) tryOut(createRequest(manifest), manifest);
  const { name: resource } = resourceOfRules(rules);
  for (const [i, state] of [{}, ...(STATES[rules.kind] ?? [])].entries()) {
    if (patchesOf(rules).length === 0) break;
    const { status, ...manifest } = merged(merged(subjectOf(rules, "default") ?? manifests[0], state), {
      metadata: i === 0 ? {} : { name: `s${i}` },
    });
    const { name, namespace = "" } = manifest.metadata;
    const created = world.object("a", createRequest(manifest));
    const withStatus = patchRequest(resource, namespace, name, { status }, { subresource: "status" });
    run.put(withoutVersion(status === undefined ? created : world.object("a", withStatus)));
    for (const { patch, subresource = "" } of patchesOf(rules))
      tryOut(patchRequest(resource, namespace, name, patch, { subresource }), [state, patch]);
  }
  expect(wrong).toEqual([]);
  // Only the system's own priority classes may have their names and values, and those exist.
  const due = rules.kind === "PriorityClass" ? [200, 409, 422] : [200, 422];
  expect([...codes].filter((code) => code !== 400).sort()).toEqual(due);
});
