import { readdirSync } from "node:fs";
import { readProcessStat } from "../src/os/process-stat.ts";
import { ControlPlane } from "../upstream/control-plane.ts";
import { type Figure, median, skipped } from "./figures.ts";
import { createPods, PACKAGE_PROGRAM, patchPods, ServedProcess } from "./serve.ts";

/** The folder with `kube-apiserver` and `etcd`, by the name that envtest has for it. */
const ASSETS = "KUBEBUILDER_ASSETS";
const PODS = 10_000;
/** While these are created, V8 still compiles the server. */
const FIRST = 2000;
const STARTS = 3;

const JOBS = [
  ["start", "s", "on the clock"],
  ["start CPU", "s", "CPU time"],
  ["first creates", "ms", `CPU time for each of the first ${FIRST} pods`],
  ["create", "ms", `CPU time for each of ${PODS} pods, the first ones included`],
  ["patch", "ms", "CPU time for a merge patch of each"],
] as const;

/**
 * `serve --bare` and a real API server with its etcd, in turn. Both have RBAC, their default admission plugins and
 * TLS, and neither waits for a disk.
 */
export async function besideApiServer(): Promise<readonly Figure[]> {
  const folder = process.env[ASSETS];
  if (folder === undefined) return [skipped("serve peer", `${ASSETS} names no kube-apiserver and etcd`)];
  const ours: number[][] = [];
  const theirs: number[][] = [];
  for (let round = 0; round < STARTS; round++) {
    ours.push(await measure(await ServedProcess.start("--bare"), round === 0));
    theirs.push(await measure(await startApiServer(folder), round === 0));
  }
  const from = PACKAGE_PROGRAM === undefined ? "a checkout" : "a package";
  return JOBS.map(([job, unit, what], i) => {
    const [own, peer] = [ours, theirs].map((rounds) => median(rounds.flatMap((one) => one[i] ?? [])));
    const note = `${own!.toFixed(2)} ${unit} from ${from}, ${peer!.toFixed(2)} ${unit} for kube-apiserver with etcd; ${what}`;
    return { name: `serve ${job}`, value: own! / peer!, unit: "of the peer", note };
  });
}

/** The figures of {@link JOBS}, or only those of the start. */
async function measure(served: ServedProcess, writes: boolean): Promise<number[]> {
  try {
    const { seconds, processorSeconds } = served.ready;
    if (!writes) return [seconds, processorSeconds];
    // No controller creates it.
    await served
      .ask("POST", "/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "default" } })
      .catch(() => {});
    const first = (await createPods(served, FIRST)).processorSeconds;
    const all = first + (await createPods(served, PODS - FIRST, FIRST)).processorSeconds;
    const patches = (await patchPods(served, PODS)).processorSeconds;
    return [seconds, processorSeconds, (1000 * first) / FIRST, (1000 * all) / PODS, (1000 * patches) / PODS];
  } finally {
    await served.stop();
  }
}

async function startApiServer(folder: string): Promise<ServedProcess> {
  const controlPlane = new ControlPlane(folder);
  const others = childPids();
  const started = controlPlane.start();
  // It makes its keys before it starts the programs.
  while (childPids().length === others.length) await new Promise((resolve) => setTimeout(resolve, 5));
  const from = performance.now();
  await started;
  const seconds = (performance.now() - from) / 1000;
  const pids = childPids().filter((pid) => !others.includes(pid));
  return new ServedProcess(controlPlane.kubeconfig, pids, seconds, () => controlPlane.stop());
}

function childPids(): readonly number[] {
  const parentOf = (pid: number) => readProcessStat(pid, [4])?.[0];
  return readdirSync("/proc")
    .map(Number)
    .filter((pid) => parentOf(pid) === process.pid);
}
