import { containerd } from "./plugins/containerd.ts";
import { docker } from "./plugins/docker.ts";
import { rkt } from "./plugins/rkt.ts";
import type { RuntimeConfig, RuntimeContainer, RuntimeName } from "./types.ts";

/**
 * The behaviour in which the simulated container runtimes (Docker, containerd and rkt) differ. Each implements this
 * interface in a small file in `plugins/`.
 */
export interface RuntimePlugin {
  readonly name: RuntimeName;
  /** The unit that the kubelet restarts when one container has exited: that container, or the whole pod. */
  readonly restartUnit: "container" | "pod";
  /** Whether running containers survive a restart of the daemon. */
  survivesDaemon(config: RuntimeConfig): boolean;
  /** Whether cancelling the creation of a container releases the name that it reserved. */
  readonly releasesNameOnCancel: boolean;
  /**
   * Decides whether to refuse a new container that has the name of an existing container that is not running, or to
   * replace the existing one.
   */
  onNameTaken(existing: RuntimeContainer): "refuse" | "replace";
  /** The error if the name is taken. */
  nameTakenMessage(name: string, id: string): string;
  /** The exit code of containers that a restart of the host has ended. */
  readonly lostExitCode: number;
}

const PLUGINS: Readonly<Record<RuntimeName, RuntimePlugin>> = { docker, containerd, rkt };

export function pluginOf(config: RuntimeConfig): RuntimePlugin {
  return PLUGINS[config.runtime];
}
