import type { BootReading, Step } from "../kernel/index.ts";
import { exited } from "./containers.ts";
import { note } from "./notes.ts";
import { RuntimeTurn } from "./turn.ts";
import type { RuntimeConfig, RuntimeDurable, RuntimeTypes } from "./types.ts";

/**
 * Starts the container runtime's daemon from its state on disk. No container survives a reboot of the host. Whether
 * containers survive a restart of the daemon alone depends on the runtime: Docker, containerd or rkt.
 */
export function boot(durable: RuntimeDurable, config: RuntimeConfig, reading: BootReading): Step<RuntimeTypes> {
  const turn = new RuntimeTurn(reading, {
    kind: "runtime",
    config,
    hostBoots: reading.hostBoots,
    incarnation: reading.now,
    version: 0,
    sandboxes: durable.sandboxes,
    containers: durable.containers,
    images: durable.images,
    ids: 0,
    lastAddress: durable.lastAddress,
    podCIDR: durable.podCIDR === "" ? config.podCIDR : durable.podCIDR,
    operations: [],
    reserved: [],
    stalled: [],
    timerNow: 0,
  });
  if (durable.hostBoots !== reading.hostBoots) turn.persist({ kind: "booted", hostBoots: reading.hostBoots }, false);
  if (durable.hostBoots !== 0) {
    if (durable.hostBoots !== reading.hostBoots) hostRestarted(turn);
    else daemonRestarted(turn);
  }
  turn.send(config.kubelet, { kind: "criHello", incarnation: reading.now });
  return turn.end();
}

/**
 * Handles a reboot of the host: all containers and sandboxes have stopped, and the containers' real exit codes are
 * unknown.
 */
function hostRestarted(turn: RuntimeTurn): void {
  turn.note(note.hostRestarted);
  stopAll(turn, turn.plugin.lostExitCode);
}

/**
 * Handles a restart of the container runtime's daemon. Containers kept running while it was down, and some have exited
 * in the meantime. Whether the others survive the restart depends on the runtime: Docker, containerd or rkt.
 */
function daemonRestarted(turn: RuntimeTurn): void {
  for (const container of turn.state.containers) {
    if (container.state !== "running" || container.endsNow === 0 || container.endsNow > turn.now) continue;
    turn.note(note.exitedWhileDown);
    turn.keepContainer(exited(container, container.endsWith, turn.wall - (turn.now - container.endsNow)));
  }
  if (turn.plugin.survivesDaemon(turn.config)) {
    turn.note(note.daemonRestarted);
    return;
  }
  turn.note(note.daemonKilled);
  stopAll(turn, 137);
}

function stopAll(turn: RuntimeTurn, exitCode: number): void {
  for (const container of turn.state.containers)
    if (container.state === "running") turn.keepContainer(exited(container, exitCode, turn.wall));
  for (const sandbox of turn.state.sandboxes)
    if (sandbox.state === "ready") turn.keepSandbox({ ...sandbox, state: "notReady", ip: "" });
}
