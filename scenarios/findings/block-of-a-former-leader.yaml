id: block-of-a-former-leader
title: Two nodes get the same block of pod addresses if a patch of the former leader is stored late
reference: unreported; left over from kubernetes#29058, whose review (PR 29062) mentions a request in flight
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: fake
severity: unsafe
consequence: Two nodes keep the same pod CIDR, which cannot be changed.
preconditions: A patch outlasts a change of leader, and is stored before the next leader's patch of that node. A second node registers meanwhile.
suites: [network]
properties: [network/node-blocks-are-disjoint]
scenario: scenarios/network/block-of-a-former-leader.yaml
# A new leader knows only the blocks in its list of nodes (NewCIDRRangeAllocator), and PatchNodeCIDRs has no
# precondition. With the fix, a patch names the node's version. A new leader assigns nothing until it has changed the
# version of each node that it first saw without a block, so that older patches of those nodes fail.
edits:
  - file: models/controllers/node-ipam/index.ts
    find: import { getRequest, patchRequest }
    replace: import { getRequest, patchRequest, updateRequest }
  - file: models/controllers/node-ipam/index.ts
    find: "  readonly blocks: CidrSet | null;"
    replace: |2-
        readonly blocks: CidrSet | null;
        /** The nodes on which a patch of a former leader may still be stored. */
        readonly unfenced?: readonly string[];
  - file: models/controllers/node-ipam/index.ts
    find: 'readonly step: "patch" | "read";'
    replace: 'readonly step: "patch" | "read" | "readToFence" | "fence";'
  - file: models/controllers/node-ipam/index.ts
    find: |2
        const blocks = serviceCIDR === "" ? made : (occupy(made, serviceCIDR) ?? made);
    replace: |2
        const blocks = serviceCIDR === "" ? made : (occupy(made, serviceCIDR) ?? made);
        const without = turn.view<Node>("nodes").list().filter((node) => blocksOf(node).length === 0);
        turn.state = { ...turn.state, unfenced: without.map((node) => node.metadata.name) };
  - file: models/controllers/node-ipam/index.ts
    find: |2
        const reserved = mapGet(turn.state.reserved, name);
        if (node === null) {
    replace: |2
        const { unfenced = [] } = turn.state;
        if (unfenced.includes(name)) {
          if (node === null || blocksOf(node).length > 0) return markFenced(turn, name);
          const task: NodeIpamTask = { step: "readToFence", block: "", uid: "", tries: 0 };
          return { kind: "call", request: getRequest("nodes", "", name), task };
        }
        if (unfenced.length > 0) return retry("a patch of a former leader may still be stored");
        const reserved = mapGet(turn.state.reserved, name);
        if (node === null) {
  - file: models/controllers/node-ipam/index.ts
    find: |2
        return patch(name, { step: "patch", block: next.block, uid, tries: 1 });
    replace: |2
        return patch(node, { step: "patch", block: next.block, uid, tries: 1 });
  - file: models/controllers/node-ipam/index.ts
    find: |2
        return patch(name, { ...task, step: "patch", tries: task.tries + 1 });
    replace: |2
        return patch(node, { ...task, step: "patch", tries: task.tries + 1 });
  - file: models/controllers/node-ipam/index.ts
    find: |2
      function patch(name: string, task: NodeIpamTask): Result {
        const { block, uid } = task;
        const change = { metadata: { uid }, spec: { podCIDR: block, podCIDRs: [block] } };
    replace: |2
      function patch(node: Node, task: NodeIpamTask): Result {
        const { block, uid } = task;
        const { name, resourceVersion = "" } = node.metadata;
        const change = { metadata: { uid, resourceVersion }, spec: { podCIDR: block, podCIDRs: [block] } };
  - file: models/controllers/node-ipam/index.ts
    find: |2
      function answered(turn: Turn, name: string, task: NodeIpamTask, response: ApiResponse | null): Result {
    replace: |2
      function markFenced(turn: Turn, name: string): Result {
        const unfenced = (turn.state.unfenced ?? []).filter((other) => other !== name);
        turn.state = { ...turn.state, unfenced };
        if (unfenced.length === 0) for (const node of turn.view<Node>("nodes").list()) turn.enqueue(node.metadata.name);
        else turn.enqueue(name);
        return DONE;
      }

      function fence(task: NodeIpamTask, response: ApiResponse | null): Result {
        const node = objectOf<Node>(response);
        if (node === null) return retry(errorOf(response));
        if (blocksOf(node).length > 0) return retry("the cache does not show the node's block yet");
        const annotations = { ...node.metadata.annotations, "ipam.seatrial/fence": node.metadata.resourceVersion ?? "" };
        const request = updateRequest({ ...node, metadata: { ...node.metadata, annotations } });
        return { kind: "call", request, task: { ...task, step: "fence" } };
      }

      function answered(turn: Turn, name: string, task: NodeIpamTask, response: ApiResponse | null): Result {
        if (task.step === "readToFence") return fence(task, response);
        if (task.step === "fence") return isSuccess(response) ? markFenced(turn, name) : retry(errorOf(response));
