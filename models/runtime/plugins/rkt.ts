import type { RuntimePlugin } from "../plugin.ts";

/** rkt as used by Kubernetes 1.x (pkg/kubelet/rkt/rkt.go). Each pod is a systemd unit, and there is no daemon. */
export const rkt: RuntimePlugin = {
  name: "rkt",
  /** To restart a container, the kubelet restarts its pod (rkt.go, SyncPod). */
  restartUnit: "pod",
  /** Pods survive a restart of the runtime process, because systemd manages them. */
  survivesDaemon: () => true,
  releasesNameOnCancel: true,
  /** Equal container names do not conflict, because each run of a pod has its own UUID. */
  onNameTaken: () => "replace",
  nameTakenMessage: (name) => `app ${name} exists`,
  lostExitCode: 254,
};
