/**
 * Deletes two pods that have just ended, and their Jobs, under the real Job controller. One pod loses its labels first:
 * npx tsx upstream/findings/unselected-pod-outlives-its-job.ts BINARIES
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import { ControlPlane } from "../control-plane.ts";

const JOBS = "/apis/batch/v1/namespaces/default/jobs";
const PODS = "/api/v1/namespaces/default/pods";
const controlPlane = new ControlPlane(process.argv[2]!);

async function deleteBoth(name: string, losesLabels: boolean): Promise<void> {
  const spec = { restartPolicy: "Never", containers: [{ name: "main", image: "app" }] };
  await controlPlane.send("POST", JOBS, { metadata: { name }, spec: { template: { spec } } });
  await sleep(6000);
  const { items } = await controlPlane.get<{ items: Pod[] }>(`${PODS}?labelSelector=job-name=${name}`);
  const pod = `${PODS}/${items[0]!.metadata.name}`;
  await controlPlane.send("PATCH", `${pod}/status`, { status: { phase: "Succeeded" } });
  if (losesLabels) await controlPlane.send("PATCH", pod, { metadata: { labels: null } });
  await controlPlane.send("DELETE", pod);
  await sleep(200);
  await controlPlane.send("DELETE", `${JOBS}/${name}?propagationPolicy=Background`);
  await sleep(60_000);
  const { kind, metadata } = await controlPlane.get<Pod>(pod);
  console.log(`${name}: a minute later, the pod ${kind === "Pod" ? `stays with ${metadata.finalizers}` : "is gone"}`);
}

try {
  await controlPlane.start({ "disable-admission-plugins": "ServiceAccount" });
  const { kubeconfig } = controlPlane;
  const options = { kubeconfig, controllers: "job,garbagecollector", "leader-elect": "false", "secure-port": "0" };
  controlPlane.run("kube-controller-manager", options);
  await sleep(15_000);
  await Promise.all([deleteBoth("selected", false), deleteBoth("unselected", true)]);
} finally {
  await controlPlane.stop();
}
