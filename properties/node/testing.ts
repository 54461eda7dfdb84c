import type { RuntimeContainer } from "../../models/runtime/types.ts";
import type { ClusterHarness } from "../cluster/testing.ts";

/** A container of a pod. The pod's UID is `Pod-<pod>` by default. */
export function containerOf(pod: string, more: Partial<RuntimeContainer> = {}): RuntimeContainer {
  const { podUid = `Pod-${pod}`, container = "main", attempt = 0 } = more;
  return {
    id: `${podUid}-${container}-${attempt}`,
    name: `k8s_${container}_${pod}_default_${podUid}_${attempt}`,
    sandboxId: `${podUid}-0`,
    podUid,
    podNamespace: "default",
    podName: pod,
    container,
    attempt,
    image: "web:1",
    hash: "h",
    state: "running",
    createdAt: 1,
    startedAt: 1,
    finishedAt: 0,
    exitCode: 0,
    reason: "",
    memoryBytes: 0,
    startedNow: 1,
    endsNow: 0,
    endsWith: 0,
    ...more,
  };
}

/** Gives a runtime these containers, and no others. */
export function runs(
  harness: ClusterHarness,
  runtime: string,
  ...containers: readonly RuntimeContainer[]
): ClusterHarness {
  return harness.step(runtime, { containers });
}
