import type { RuntimePlugin } from "../plugin.ts";

/** Docker behind cri-dockerd. */
export const docker: RuntimePlugin = {
  name: "docker",
  /**
   * The kubelet restarts a container in the existing sandbox (kubernetes pkg/kubelet/kuberuntime, computePodActions).
   */
  restartUnit: "container",
  /**
   * Without `live-restore`, a restarted daemon kills the containers that still run (moby daemon/daemon.go, restore).
   */
  survivesDaemon: (config) => config.liveRestore,
  releasesNameOnCancel: true,
  /**
   * If a stopped container has the name that a new one needs, Docker's CRI shim removes the stopped one (cri-dockerd
   * core/helpers.go, recoverFromCreationConflictIfNeeded).
   */
  onNameTaken: () => "replace",
  nameTakenMessage: (name, id) => `Conflict. The container name "/${name}" is already in use by container "${id}".`,
  lostExitCode: 255,
};
