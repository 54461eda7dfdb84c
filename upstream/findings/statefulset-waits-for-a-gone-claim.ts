/**
 * Scales two StatefulSets down and up again under the real controllers, after and before the old pod and claim have gone:
 * npx tsx upstream/findings/statefulset-waits-for-a-gone-claim.ts BINARIES
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import { ControlPlane } from "../control-plane.ts";

const SETS = "/apis/apps/v1/namespaces/default/statefulsets";
const PODS = "/api/v1/namespaces/default/pods";
const CLAIMS = "/api/v1/namespaces/default/persistentvolumeclaims";
const controlPlane = new ControlPlane(process.argv[2]!);

async function scaleDownAndUp(name: string, isEarly: boolean): Promise<void> {
  const labels = { app: name };
  // A pod that is bound to a node without a kubelet terminates until it is deleted by force.
  const template = { metadata: { labels }, spec: { nodeName: "node-1", containers: [{ name: "main", image: "app" }] } };
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const spec = {
    replicas: 1,
    selector: { matchLabels: labels },
    template,
    persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" },
    volumeClaimTemplates: [{ metadata: { name: "data", finalizers: ["example.com/hold"] }, spec: claim }],
  };
  const scale = (replicas: number) => () => controlPlane.send("PATCH", `${SETS}/${name}`, { spec: { replicas } });
  const end = () => controlPlane.send("DELETE", `${PODS}/${name}-0?gracePeriodSeconds=0`);
  // The finalizer makes the claim outlast the syncs that follow the end of the pod.
  const release = () => controlPlane.send("PATCH", `${CLAIMS}/data-${name}-0`, { metadata: { finalizers: null } });
  await controlPlane.send("POST", SETS, { metadata: { name }, spec });
  await sleep(5000);
  await controlPlane.send("PATCH", `${PODS}/${name}-0/status`, { status: { phase: "Running" } });
  for (const step of isEarly ? [scale(0), scale(1), end, release] : [scale(0), end, release, scale(1)]) {
    await sleep(5000);
    await step();
  }
  await sleep(60_000);
  const { kind } = await controlPlane.get<KubeObject>(`${PODS}/${name}-0`);
  console.log(`${name}: a minute later, it has ${kind === "Pod" ? "its" : "no"} pod`);
}

try {
  await controlPlane.start({ "disable-admission-plugins": "ServiceAccount" });
  const { kubeconfig } = controlPlane;
  const controllers = "statefulset,garbagecollector,pvc-protection";
  controlPlane.run("kube-controller-manager", { kubeconfig, controllers, "leader-elect": "false", "secure-port": "0" });
  await sleep(15_000);
  await Promise.all([scaleDownAndUp("late", false), scaleDownAndUp("early", true)]);
} finally {
  await controlPlane.stop();
}
