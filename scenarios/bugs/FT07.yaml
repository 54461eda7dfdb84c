id: FT07
title: "Pods stay ready when their node goes from NotReady to Unknown"
suite: control-plane
source: "kubernetes#112733"
violates: [workloads/lifecycle/pod-readiness-follows-nodes]
faults: "the runtime of a node stops until the node is not ready; then its kubelet stops or is cut off"
edits:
  - file: models/controllers/node-lifecycle/types.ts
    find: |2
        | { readonly step: "status" }
    replace: |2
        | { readonly step: "status"; readonly wasNotReady?: boolean }
  - file: models/controllers/node-lifecycle/health.ts
    find: |2
        return { kind: "call", request: updateRequest(unknown, "status"), task: { step: "status" } };
    replace: |2
        const wasNotReady = readyOf(node) === "False";
        return { kind: "call", request: updateRequest(unknown, "status"), task: { step: "status", wasNotReady } };
  - file: models/controllers/node-lifecycle/health.ts
    find: |2
        turn.note(note.nodeUnknown);
        turn.enqueue(`pods:${name}`);
    replace: |2
        turn.note(note.nodeUnknown);
        if (!wasNotReady) turn.enqueue(`pods:${name}`);
  - file: models/controllers/node-lifecycle/health.ts
    find: |2
      export function unknownWritten(turn: NodeTurn, name: string, response: ApiResponse | null): Outcome<NodeLifecycleTask> {
    replace: |2
      export function unknownWritten(
        turn: NodeTurn,
        name: string,
        response: ApiResponse | null,
        wasNotReady = false,
      ): Outcome<NodeLifecycleTask> {
  - file: models/controllers/node-lifecycle/index.ts
    find: |2
            return unknownWritten(turn, name, response);
    replace: |2
            return unknownWritten(turn, name, response, task.wasNotReady);
  - file: models/controllers/node-lifecycle/monitor.ts
    find: |2
        else if (known !== null && known.ready !== ready) turn.enqueue(`pods:${name}`);
    replace: |2
        else if (known !== null && known.ready !== ready && known.ready !== "False") turn.enqueue(`pods:${name}`);
