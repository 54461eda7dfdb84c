id: FT22
title: After a restart of the kubelet, containers that exit are not restarted beside a sidecar with a startup probe
suite: control-plane
source: kubernetes#136910
violates: [node/starts-are-not-late, node/stops-are-not-late, node/reasons-are-true]
faults: crash of the kubelet
edits:
  - file: models/kubelet/actions.ts
    find: |2
        return { hasInitialized, killsPod: false, inits, kills };
    replace: |2
        // The sidecar's startup result was never seeded after the restart, and exited containers do not show initialization.
        const lastInit = latestOf(own, initContainers[initContainers.length - 1]!.name);
        const isUnseeded =
          lastInit?.state === "running" &&
          worker.probes.some((one) => one.containerId === lastInit.id && one.probe === "startup" && one.result === "success" && one.last === "");
        const hasLiveMain = worker.pod.spec.containers.some(({ name }) => (latestOf(own, name)?.state ?? "exited") !== "exited");
        if (isUnseeded && !hasLiveMain) hasInitialized = false;
        return { hasInitialized, killsPod: false, inits, kills };
