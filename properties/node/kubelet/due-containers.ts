import type { PodWorker } from "../../../models/kubelet/types.ts";
import type { Container } from "../../../models/machinery/kinds/index.ts";
import { isSidecar, restartsAfter } from "../../cluster/containers.ts";
import { newest } from "./pods.ts";
import type { KubeletView } from "./view.ts";

/**
 * Returns the containers of a pod that the kubelet should start next in this sandbox: those that should be running and
 * are not, respecting the order of init containers and sidecars.
 */
export function dueContainers(kubelet: KubeletView, worker: PodWorker, sandboxId: string): readonly Container[] {
  const { spec } = worker.pod;
  const snapshot = kubelet.snapshot(worker);
  const inits = spec.initContainers ?? [];
  const realOf = ({ name }: Container) => newest(snapshot, name, sandboxId);
  const isDown = (container: Container) => realOf(container)?.state !== "running";
  const mains = spec.containers.filter((container) => {
    const real = newest(snapshot, container.name);
    return real?.state === "exited" ? restartsAfter(spec, container, real.exitCode) : real?.state !== "running";
  });
  if (inits.length === 0) return mains;
  if (spec.containers.some(realOf)) return [...inits.filter((one) => isSidecar(one) && isDown(one)), ...mains];
  const at = inits.findLastIndex(realOf);
  const last = inits[at];
  if (last === undefined) return inits.slice(0, 1);
  const real = realOf(last)!;
  const sidecars = inits.slice(0, at).filter((one) => isSidecar(one) && isDown(one));
  const isDone = isSidecar(last)
    ? real.state === "running" && kubelet.hasStarted(last, real) === true
    : real.state === "exited" && real.exitCode === 0;
  if (!isDone) return isDown(last) ? [...sidecars, last] : sidecars;
  return [...sidecars, ...(at === inits.length - 1 ? mains : [inits[at + 1]!])];
}
