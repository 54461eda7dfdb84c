import { expect, test } from "vitest";
import { wallOf } from "../../../../models/machinery/time.ts";
import { type CommandResult, completionsOf, type KubectlContext, runCommandLine } from "./index.ts";

const meta = (name: string, more = {}) => ({
  name,
  namespace: "default",
  uid: name,
  resourceVersion: "1",
  creationTimestamp: "2026-01-01T00:00:00Z",
  ...more,
});
const pod = (name: string, more = {}, nodeName = "node-1") => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: meta(name, more),
  spec: { nodeName, containers: [{ name: "main", image: "app:1" }] },
  status: {
    phase: "Running",
    containerStatuses: [{ name: "main", ready: true, restartCount: 0, state: { running: {} } }],
  },
});
const daemon = { apiVersion: "apps/v1", kind: "DaemonSet", name: "agent", uid: "d", controller: true };
const set = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: meta("web", { labels: { app: "web" } }),
  spec: { replicas: 2, selector: { matchLabels: { app: "web" } }, template: { spec: { containers: [] } } },
};
const cluster: Record<string, object[]> = {
  pods: [
    pod("agent-1", { ownerReferences: [daemon] }),
    pod("web-1", { labels: { app: "web" } }),
    pod("db-1", { namespace: "data" }, "node-2"),
  ],
  nodes: ["node-1", "node-2"].map((name) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: meta(name, { namespace: undefined }),
  })),
  deployments: [set],
};
const view: KubectlContext = {
  wallUs: wallOf("2026-01-01T00:05:00Z"),
  objects: (resource) => (cluster[resource] ?? []) as never,
  file: (path) => (path === "a.yaml" ? "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: c }\n" : null),
};
const run = (line: string) => runCommandLine(line, view);
const textOf = (line: string) => {
  const answer = run(line);
  return "text" in answer ? answer.text : "";
};
const commandsOf = (answer: CommandResult) =>
  answer.kind === "steps" ? answer.steps.map(({ command }) => command) : answer;

test("prints tables as kubectl does", () => {
  expect(textOf("kubectl get pods")).toBe(
    [
      "NAME      READY   STATUS    RESTARTS   AGE",
      "agent-1   1/1     Running   0          5m",
      "web-1     1/1     Running   0          5m",
    ].join("\n"),
  );
  expect(textOf("get po -A -owide --no-headers | grep data")).toMatch(
    /^data +db-1 +1\/1 +Running +0 +5m +<none> +node-2 +<none> +<none>$/,
  );
  expect(textOf("get pods,deploy -l app=web")).toMatch(
    /^NAME +READY[\s\S]*pod\/web-1[\s\S]*\n\nNAME[\s\S]*deployment.apps\/web/,
  );
  expect(textOf("get pod web-1 -o yaml")).toContain(
    '\n  creationTimestamp: "2026-01-01T00:00:00Z"\n  labels:\n    app: web\n',
  );
  expect(textOf("get deployment/web -o name")).toBe("deployment.apps/web");
  expect(textOf("get pod web-1 -o jsonpath='{.metadata.labels.app} on {.spec.nodeName}'")).toBe("web on node-1");
  expect(textOf("get svc")).toBe("No resources found in default namespace.");
  expect(textOf("get pods --sort-by=.metadata.labels.app --no-headers | wc -l")).toBe("2");
});

test("says in the words of kubectl what is wrong, and what was meant", () => {
  const failures: Record<string, string> = {
    "gte pods": 'unknown command "gte" for "kubectl"\n\nDid you mean this?\n        get',
    "get dploy": `the server doesn't have a resource type "dploy"\nDid you mean deploy?`,
    "get pods --wtch": "unknown flag: --wtch (did you mean watch?)",
    "get pods -o wode": 'unable to match a printer suitable for the output format "wode"',
    "scale deploy web": "The --replicas=COUNT flag is required",
    "scale deploy web --replicas=x": 'invalid argument "x" for "--replicas" flag',
    "label pod web-1 app=db": "'app' already has a value (web), and --overwrite is false",
    "apply -f b.yaml": 'the path "b.yaml" does not exist',
    "get 'pods": "a quotation mark has no end",
    "get pods && get nodes": "this console runs one command at a time, without &&",
  };
  for (const [line, message] of Object.entries(failures)) {
    const answer = run(line);
    expect(answer.kind, line).toBe("failed");
    expect(textOf(line)).toContain(`error: ${message}`);
  }
  expect(textOf("get pod nope")).toBe('Error from server (NotFound): pods "nope" not found');
});

test("reads what the cluster's kubectl is to do", () => {
  const named = { resource: "deployments", namespace: "default", name: "web" };
  expect(commandsOf(run("scale deploy/web --replicas 3"))).toEqual([{ kind: "scale", ...named, replicas: 3 }]);
  expect(commandsOf(run("set image deploy/web main=app:2"))).toEqual([
    { kind: "setImage", ...named, container: "main", image: "app:2" },
  ]);
  expect(commandsOf(run("rollout undo deploy web --to-revision=2"))).toEqual([
    { kind: "rolloutUndo", ...named, toRevision: 2 },
  ]);
  expect(commandsOf(run("annotate deploy web a=b c-"))).toEqual([
    { kind: "annotate", ...named, values: { a: "b", c: null } },
  ]);
  expect(commandsOf(run("apply -f a.yaml -n other"))).toMatchObject([
    { kind: "apply", objects: [{ metadata: { name: "c", namespace: "other" } }] },
  ]);
  expect(commandsOf(run("delete pod web-1 --force"))).toMatchObject([
    { kind: "delete", gracePeriodSeconds: 0, wait: false },
  ]);
  expect(commandsOf(run("patch deploy web -p 'spec: {paused: yes, replicas: 010}'"))).toMatchObject([
    { patch: { spec: { paused: true, replicas: 8 } } },
  ]);
  expect(commandsOf(run(`patch deploy web -p '{"spec":{"paused":true}}'`))).toMatchObject([
    { patch: { spec: { paused: true } } },
  ]);
});

test("drains a node only if the flags allow what is lost", () => {
  const refused = run("drain node-1");
  expect(commandsOf(refused)).toEqual([{ kind: "cordon", node: "node-1" }]);
  expect(refused.kind === "steps" && refused.steps[0]!.says(null, null)).toContain(
    "[cannot delete DaemonSet-managed Pods (use --ignore-daemonsets to ignore): default/agent-1, cannot delete Pods that declare no controller (use --force to override): default/web-1]",
  );
  const allowed = run("drain node-1 --ignore-daemonsets --force");
  expect(commandsOf(allowed)).toMatchObject([{ kind: "drain", node: "node-1" }]);
  expect(textOf("drain node-1 --ignore-daemonsets --force")).toBe("node/node-1 cordoned\nevicting pod default/web-1");
});

test("watches: first all, then only what has changed", () => {
  const answer = run("get pods -w");
  if (answer.kind !== "follows") throw new Error(answer.kind);
  expect(answer.following.look(view).text.split("\n")).toHaveLength(3);
  expect(answer.following.look(view)).toEqual({ text: "", hasEnded: false });
  const changed = {
    ...view,
    objects: (resource: string) => (resource === "pods" ? [pod("web-1", { resourceVersion: "2" })] : []) as never,
  };
  expect(answer.following.look(changed).text).toMatch(/^web-1 +1\/1 +Running/);
});

test("waits for a condition, or until time is up", () => {
  const ready = run("wait --for=condition=Ready pod/web-1 --timeout=0.5m30s");
  if (ready.kind !== "follows") throw new Error(ready.kind);
  expect(ready.following.look(view)).toEqual({ text: "", hasEnded: false });
  const later = { ...view, wallUs: view.wallUs + 60_000_000 };
  const text = "error: timed out waiting for the condition on pods/web-1";
  expect(ready.following.look(later)).toEqual({ text, hasEnded: true });
  const gone = run("wait --for=delete pod/web-1");
  if (gone.kind !== "follows") throw new Error(gone.kind);
  const empty = { ...view, objects: () => [] };
  expect(gone.following.look(empty)).toEqual({ text: "pod/web-1 condition met", hasEnded: true });
});

test("completes commands, resources, names and flags", () => {
  expect(completionsOf("roll", view)).toEqual(["rollout"]);
  expect(completionsOf("get deploym", view)).toEqual(["deployments"]);
  expect(completionsOf("describe pod w", view)).toEqual(["web-1"]);
  expect(completionsOf("rollout restart deployment/", view)).toEqual(["deployment/web"]);
  expect(completionsOf("kubectl get pods --sh", view)).toEqual(["--show-labels"]);
});

test("describes objects", () => {
  expect(textOf("describe pod web")).toMatch(/^Name: +web-1\nNamespace: +default\n[\s\S]*Node: +node-1\/\n/);
  expect(textOf("describe node node-1")).toMatch(/Non-terminated Pods: +\(2 in total\)/);
});
