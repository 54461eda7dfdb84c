/**
 * Lets two Jobs pass their deadline under the real Job controller. The terminating pod of one of them loses its owner:
 * npx tsx upstream/findings/terminating-pod-loses-its-owner.ts BINARIES
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Job, Pod } from "../../models/machinery/kinds/index.ts";
import { ControlPlane } from "../control-plane.ts";

const JOBS = "/apis/batch/v1/namespaces/default/jobs";
const PODS = "/api/v1/namespaces/default/pods";
const controlPlane = new ControlPlane(process.argv[2]!);

async function passDeadline(name: string, losesOwner: boolean): Promise<void> {
  // A pod that is bound to a node without a kubelet terminates until it is deleted by force.
  const spec = { nodeName: "node-1", restartPolicy: "Never", containers: [{ name: "main", image: "app" }] };
  await controlPlane.send("POST", JOBS, { metadata: { name }, spec: { activeDeadlineSeconds: 2, template: { spec } } });
  await sleep(6000);
  const { items } = await controlPlane.get<{ items: Pod[] }>(`${PODS}?labelSelector=job-name=${name}`);
  const pod = `${PODS}/${items[0]!.metadata.name}`;
  if (losesOwner) await controlPlane.send("PATCH", pod, { metadata: { ownerReferences: null } });
  await sleep(2000);
  await controlPlane.send("DELETE", `${pod}?gracePeriodSeconds=0`);
  await sleep(60_000);
  const { status } = await controlPlane.get<Job>(`${JOBS}/${name}`);
  const conditions = status?.conditions?.map(({ type }) => type);
  console.log(`${name}: a minute after its pod has gone: terminating ${status?.terminating}, conditions ${conditions}`);
}

try {
  await controlPlane.start();
  const { kubeconfig } = controlPlane;
  const options = { kubeconfig, controllers: "job,serviceaccount", "leader-elect": "false", "secure-port": "0" };
  controlPlane.run("kube-controller-manager", options);
  await sleep(15_000);
  await Promise.all([passDeadline("owned", false), passDeadline("orphaned", true)]);
} finally {
  await controlPlane.stop();
}
