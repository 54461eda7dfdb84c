import type { RuntimePlugin } from "../plugin.ts";

/** containerd with its CRI plugin. */
export const containerd: RuntimePlugin = {
  name: "containerd",
  restartUnit: "container",
  /**
   * Containers survive a daemon restart, because each runs under its own shim, which the restarted daemon finds again
   * (containerd runtime/v2, loadShims).
   */
  survivesDaemon: () => true,
  /**
   * With containerd, a cancelled or failed creation of a container releases the name that it reserved (containerd
   * internal/cri/server/container_create.go; containerd#4604).
   */
  releasesNameOnCancel: true,
  onNameTaken: () => "refuse",
  nameTakenMessage: (name, id) => `failed to reserve container name "${name}": name "${name}" is reserved for "${id}"`,
  lostExitCode: 255,
};
