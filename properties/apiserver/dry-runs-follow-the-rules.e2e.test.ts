/** The model must agree with every recorded answer and every rule, or runs would raise false alarms. */

import { describe, expect, test } from "vitest";
import { apiServerConfig } from "../../models/apiserver/index.ts";
import { encoded } from "../../models/apiserver/kinds/stored/forms.ts";
import { withoutVersion } from "../../models/apiserver/storage/codec.ts";
import { ServerWorld } from "../../models/apiserver/testing/world.ts";
import type { ApiRequest, ApiResponse } from "../../models/machinery/api.ts";
import { createRequest, patchRequest } from "../../models/machinery/client/requests.ts";
import { raftRules } from "../../models/raft/index.ts";
import { storeMember } from "../../models/store/index.ts";
import { testConfig } from "../../models/store/testing/cluster.ts";
import { startCluster } from "../../src/kubernetes/cluster/index.ts";
import { API_SERVER, API_SERVER_WITH_CEL } from "../../src/kubernetes/cluster/system/api-server-machine.ts";
import { ClusterHarness } from "../cluster/testing.ts";
import { dryRunsFollowTheRules } from "./dry-runs-follow-the-rules.ts";
import { merged } from "./kinds/evaluate.ts";
import { KINDS, patchesOf, resourceOfRules } from "./kinds/index.ts";
import { JOB_STATES } from "./kinds/job-status.ts";
import type { Value } from "./kinds/shape.ts";
import { differenceFrom, isRecordedObject } from "./recorded/comparison.ts";
import { edited } from "./recorded/edits.ts";
import {
  defaultsOf,
  EXAMPLE_NAMESPACE,
  type RecordedKind,
  type Row,
  recordedKindOf,
  recordedKinds,
  storedSubjectOf,
  subjectOf,
} from "./recorded/table.ts";

/** Starts an API server for the examples of a kind, and the property beside it. */
function start({ needsCel, definition }: RecordedKind) {
  const world = new ServerWorld();
  world.start("m1", storeMember(raftRules), testConfig("m1", ["m1"], { watchWindow: 1000 }));
  world.start("a", needsCel ? API_SERVER_WITH_CEL : API_SERVER, apiServerConfig("a", ["m1"]));
  world.advance(5_000_000);
  world.object("a", createRequest({ apiVersion: "v1", kind: "Namespace", metadata: { name: EXAMPLE_NAMESPACE } }));
  const run = new ClusterHarness(dryRunsFollowTheRules);
  if (needsCel) Object.assign(run.process("api-1").config, { disableAdmissionPlugins: [] });
  if (definition !== undefined) {
    const stored = withoutVersion(world.object("a", createRequest(definition)));
    run.write(
      `/registry/apiextensions.k8s.io/customresourcedefinitions/${stored.metadata.name}`,
      JSON.stringify(stored),
    );
    run.step("api-1", { reflector: { revision: run.revision } });
  }
  const violationsOf = (request: ApiRequest, response: ApiResponse) =>
    run.answer(run.call("kubectl", request), response).violations.splice(0);
  return { world, run, violationsOf };
}

function requestOf({ sample, resource }: RecordedKind, [verb, body]: Row, stored: Value): ApiRequest {
  if (verb === "create" || verb === "store")
    return { ...createRequest(edited(sample, body)), dryRun: verb === "create" };
  const { namespace = "", name } = stored.metadata;
  return {
    ...patchRequest(resource, namespace, name, body, { subresource: verb === "status" ? verb : "" }),
    dryRun: true,
  };
}

const codeOf = (response: ApiResponse) => (response.kind === "status" ? response.status.code : 200);
const accepted = (object: Value): ApiResponse => ({ kind: "object", object, warnings: [] });
const REFUSED = { kind: "status", status: { code: 422, message: "", details: { causes: [{ field: "?" }] } } } as never;

describe.each(recordedKinds())("the recorded answers about $resource", (kind) => {
  test("are those of the model in a run, and the property rejects others", () => {
    const { world, run, violationsOf } = start(kind);
    const wrong: string[] = [];
    let stored: Value;
    for (const row of kind.rows) {
      const [verb, body, answer] = row;
      const request = requestOf(kind, row, stored);
      const response = world.call("a", request);
      const report = (why: string) => wrong.push(`${why}: ${JSON.stringify(body)}`);
      if (verb === "store") {
        stored = withoutVersion((response as Value).object);
        run.put(stored);
        if (!isRecordedObject(storedSubjectOf(kind), stored)) report(`another subject, ${JSON.stringify(stored)}`);
        continue;
      }
      violationsOf(request, response).forEach(report);
      if (![200, 400, 422, answer].includes(codeOf(response))) report(`the status ${codeOf(response)}`);
      const isRefused = typeof answer === "number" && answer !== 409;
      if (violationsOf(request, isRefused ? accepted(kind.sample) : REFUSED).length === 0)
        report("a wrong answer passes");
    }
    expect(wrong).toEqual([]);
  });

  test("are those of the model to a client over HTTP", () => {
    const { world } = start(kind);
    let stored: Value;
    const wrong = kind.rows.flatMap((row) => {
      const [verb, body, answer] = row;
      const request: Value = { ...requestOf(kind, row, stored), fieldValidation: "Warn" };
      const given = world.call("a", request);
      const response = given.kind === "object" ? { ...given, object: encoded(given.object) } : given;
      const example =
        request.verb === "create"
          ? { asked: request.object, defaults: defaultsOf(kind) }
          : { asked: merged(stored, body) };
      if (verb === "store") stored = (response as Value).object;
      const why = differenceFrom({ ...example, answer }, response, true);
      return why === null ? [] : [`${why}: ${JSON.stringify(body)}`];
    });
    expect(wrong).toEqual([]);
  });
});

test("the subjects of patches are the recorded ones in a whole cluster, or no run would compare those answers", () => {
  const kinds = recordedKinds().filter((kind) => subjectOf(kind) !== null);
  const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: EXAMPLE_NAMESPACE } };
  const cluster = startCluster({ masters: 1, nodes: 1, objects: [namespace, ...kinds.map(subjectOf)] });
  cluster.run(20_000);
  const others = kinds.flatMap((kind) => {
    const recorded = storedSubjectOf(kind);
    const stored = cluster.objects(kind.resource).find(({ metadata }) => metadata.name === recorded.metadata.name);
    return stored !== undefined && isRecordedObject(recorded, stored) ? [] : [JSON.stringify(stored ?? kind.resource)];
  });
  expect(others).toEqual([]);
});

const ended = {
  name: "a",
  image: "a:1",
  imageID: "",
  ready: false,
  restartCount: 0,
  state: { terminated: { exitCode: 0 } },
};

/** By kind: other objects to change than the sample, each as a patch of it. */
const STATES: Readonly<Record<string, readonly object[]>> = {
  Job: JOB_STATES,
  Pod: ["Always", "Never"].map((restartPolicy) => ({
    spec: { restartPolicy },
    status: { containerStatuses: [ended] },
  })),
  PersistentVolumeClaim: [{ spec: { volumeName: "b" }, status: { phase: "Bound", capacity: { storage: "1Gi" } } }],
  Node: [{ spec: { podCIDR: "10.0.0.0/24", providerID: "a" } }],
  ConfigMap: [{ immutable: true }],
};

/** By kind: patches of the fields of its shape, which need not be examples. */
const PATCHES: Readonly<Record<string, readonly object[]>> = {
  PersistentVolumeClaim: ["1Mi", "9Gi", "0"].map((storage) => ({ spec: { resources: { requests: { storage } } } })),
  ConfigMap: [{ data: { a: "b" } }, { data: { "a/b": "" } }, { immutable: false }],
};
const LABELS = ["a", "a b"].map((key) => ({ metadata: { labels: { [key]: "c" } } }));

test.each(KINDS)("the model answers the patches of a $kind as the rules say", (rules) => {
  const kind = recordedKindOf(resourceOfRules(rules).name)!;
  const { world, run, violationsOf } = start(kind);
  const others = [...LABELS, ...(PATCHES[rules.kind] ?? [])].map((patch) => ({ patch }));
  const wrong: string[] = [];
  const codes = new Set<number>();
  for (const [i, state] of [{}, ...(STATES[rules.kind] ?? [])].entries()) {
    const { status, ...manifest } = merged(merged(kind.sample, state), { metadata: { name: `s${i}` } });
    const created = world.object("a", createRequest(manifest));
    const withStatus = { ...requestOf(kind, ["status", { status }, {}], created), dryRun: false };
    const stored = withoutVersion(status === undefined ? created : world.object("a", withStatus));
    run.put(stored);
    for (const { patch, subresource } of [...patchesOf(rules), ...others] as ReturnType<typeof patchesOf>) {
      const request = requestOf(kind, [subresource ?? "patch", patch, {}], stored);
      const response = world.call("a", request);
      const report = (why: string) => wrong.push(`${why}: ${JSON.stringify([state, patch])}`);
      codes.add(codeOf(response));
      violationsOf(request, response).forEach(report);
      if (violationsOf(request, response.kind === "object" ? REFUSED : accepted(stored)).length === 0)
        report("a wrong answer passes");
    }
  }
  expect(wrong).toEqual([]);
  expect([...codes].sort()).toEqual([200, 422]);
});
