import { nextAddress } from "./addresses.ts";
import { forget, killAllIn } from "./containers.ts";
import { note } from "./notes.ts";
import type { CallHandler } from "./turn.ts";

/** Starts a sandbox, with its own address unless it is on the host's network (CRI RunPodSandbox). */
export const runPodSandbox: CallHandler<"runPodSandbox"> = (turn, from, id, request) => {
  const { podUid, podNamespace, podName, attempt, hostNetwork, hostPorts } = request;
  let ip = "";
  if (!hostNetwork) {
    if (turn.state.podCIDR === "") {
      turn.note(note.noNetwork);
      turn.refuse(from, id, "unavailable", "failed to setup network for sandbox: cni plugin not initialized");
      return;
    }
    const taken = turn.state.sandboxes.map((sandbox) => sandbox.ip);
    const address = nextAddress(turn.state.podCIDR, turn.state.lastAddress, taken);
    if (address === null) {
      turn.note(note.noAddress);
      turn.refuse(from, id, "resourceExhausted", `no IP addresses available in range set: ${turn.state.podCIDR}`);
      return;
    }
    ip = address.ip;
    turn.state.lastAddress = address.offset;
  }
  const sandboxId = turn.newId();
  turn.keepSandbox({
    id: sandboxId,
    podUid,
    podNamespace,
    podName,
    attempt,
    state: "ready",
    createdAt: turn.wall,
    ip,
    hostPorts,
  });
  turn.note(note.sandboxStarted);
  turn.answer(from, id, { kind: "sandbox", sandboxId }, podUid);
};

/**
 * Sets the pod CIDR for new sandboxes. Existing sandboxes keep their addresses (CRI UpdateRuntimeConfig; kindnet writes
 * its node's CIDR into the CNI configuration whenever that changes).
 */
export const updateRuntimeConfig: CallHandler<"updateRuntimeConfig"> = (turn, from, id, { podCIDR }) => {
  if (podCIDR !== turn.state.podCIDR) {
    turn.note(turn.state.podCIDR === "" ? note.networkReady : note.networkChanged);
    turn.state.podCIDR = podCIDR;
    turn.state.lastAddress = 0;
    turn.persist({ kind: "network", podCIDR }, true);
  }
  turn.answer(from, id, { kind: "done" });
};

/** Kills the containers of a sandbox, and frees its address (CNI DEL). */
export const stopPodSandbox: CallHandler<"stopPodSandbox"> = (turn, from, id, { sandboxId }) => {
  const sandbox = turn.state.sandboxes.find((one) => one.id === sandboxId);
  if (sandbox === undefined || sandbox.state === "notReady") {
    turn.answer(from, id, { kind: "done" });
    return;
  }
  killAllIn(turn, sandboxId);
  turn.keepSandbox({ ...sandbox, state: "notReady", ip: "" });
  turn.note(note.sandboxStopped);
  turn.answer(from, id, { kind: "done" }, sandbox.podUid);
};

/** Kills the containers of a sandbox, and removes them together with it. */
export const removePodSandbox: CallHandler<"removePodSandbox"> = (turn, from, id, { sandboxId }) => {
  const sandbox = turn.state.sandboxes.find((one) => one.id === sandboxId);
  if (sandbox === undefined) {
    turn.answer(from, id, { kind: "done" });
    return;
  }
  killAllIn(turn, sandboxId);
  for (const container of turn.state.containers) if (container.sandboxId === sandboxId) forget(turn, container.id);
  turn.state.sandboxes = turn.state.sandboxes.filter((one) => one.id !== sandboxId);
  turn.persist({ kind: "sandboxRemoved", id: sandboxId }, true);
  if (!turn.state.sandboxes.some((one) => one.podUid === sandbox.podUid))
    turn.state.stalled = turn.state.stalled.filter(({ podUid }) => podUid !== sandbox.podUid);
  turn.note(note.sandboxRemoved);
  turn.answer(from, id, { kind: "done" }, sandbox.podUid);
};
