import { readdirSync } from "node:fs";
import { ControlPlane } from "../upstream/control-plane.ts";
import type { Figure } from "./benchmarks.ts";
import { createPods, PACKAGE_PROGRAM, patchPods, ServedProcess, statOf } from "./serve.ts";

/** The folder with `kube-apiserver` and `etcd`, by the name that envtest has for it. */
const ASSETS = "KUBEBUILDER_ASSETS";
/** Few enough that the time which V8 needs to compile the server counts. */
const PODS = 3000;
const ROUNDS = 3;

const JOBS = [
  ["start", "s", "on the clock"],
  ["start CPU", "s", "CPU time"],
  ["create", "ms", `CPU time for each of the first ${PODS} pods`],
  ["patch", "ms", "CPU time for a merge patch of each"],
] as const;

/**
 * `serve --bare` and a real API server with its etcd, in turn. Both have RBAC, their default admission plugins and
 * TLS, and neither waits for a disk.
 */
export async function besideApiServer(): Promise<readonly Omit<Figure, "ratio">[]> {
  const folder = process.env[ASSETS];
  if (folder === undefined)
    return [
      { name: "serve peer", value: 0, unit: "figures", note: `skipped: ${ASSETS} names no kube-apiserver and etcd` },
    ];
  const ours: number[][] = [];
  const theirs: number[][] = [];
  for (let round = 0; round < ROUNDS; round++) {
    ours.push(await measure(await ServedProcess.start("--bare")));
    theirs.push(await measure(await startApiServer(folder)));
  }
  const from = PACKAGE_PROGRAM === undefined ? "a checkout" : "a package";
  return JOBS.map(([job, unit, what], i) => {
    const [own, peer] = [ours, theirs].map(
      (rounds) => rounds.map((one) => one[i]!).sort((a, b) => a - b)[ROUNDS >> 1]!,
    );
    const note = `${own!.toFixed(2)} ${unit} from ${from}, ${peer!.toFixed(2)} ${unit} for kube-apiserver with etcd; ${what}`;
    return { name: `serve ${job}`, value: own! / peer!, unit: "of the peer", note };
  });
}

/** The figures of {@link JOBS}. */
async function measure(served: ServedProcess): Promise<number[]> {
  try {
    const { seconds, processorSeconds } = served.ready;
    // No controller creates it.
    await served
      .ask("POST", "/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "default" } })
      .catch(() => {});
    const writes = [await createPods(served, PODS), await patchPods(served, PODS)];
    return [seconds, processorSeconds, ...writes.map((taken) => (1000 * taken.processorSeconds) / PODS)];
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
  return readdirSync("/proc")
    .map(Number)
    .filter((pid) => {
      try {
        return Number(statOf(pid)[1]) === process.pid;
      } catch {
        // It is no process, or has just ended.
        return false;
      }
    });
}
