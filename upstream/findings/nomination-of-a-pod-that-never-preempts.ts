/**
 * Restarts the real scheduler while two pods wait for their volumes. They differ only in their preemption policy:
 * npx tsx upstream/findings/nomination-of-a-pod-that-never-preempts.ts BINARIES [FEATURE_GATES]
 *
 * Only the first scheduler gets the feature gates. Before 1.35, it needs NominatedNodeNameForExpectation=true.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import { ControlPlane, until } from "../control-plane.ts";

const PODS = "/api/v1/namespaces/default/pods";
const NODES = "/api/v1/nodes";
const POLICIES = { patient: "Never", usual: "PreemptLowerPriority" };
const [binaries, gates = ""] = process.argv.slice(2);
const controlPlane = new ControlPlane(binaries!);

const containers = (cpu: string) => [{ name: "main", image: "app:v1", resources: { requests: { cpu } } }];
const read = (name: string) => controlPlane.get<Pod>(`${PODS}/${name}`);

/** Creates a node, and a pod that fills it. Nothing provisions the pod's volume, so its binding waits. */
async function beginBinding(name: string, preemptionPolicy: string): Promise<void> {
  const metadata = { name };
  await controlPlane.send("POST", "/apis/scheduling.k8s.io/v1/priorityclasses", {
    metadata,
    value: 100,
    preemptionPolicy,
  });
  await controlPlane.send("POST", NODES, {
    metadata: { name, labels: { pool: name, disk: "fast" } },
    status: { allocatable: { cpu: "4", pods: "20" } },
  });
  await controlPlane.send("POST", "/api/v1/namespaces/default/persistentvolumeclaims", {
    metadata,
    spec: { storageClassName: "late", accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  });
  await sleep(2000);
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: name } }];
  const nodeSelector = { pool: name, disk: "fast" };
  await controlPlane.send("POST", PODS, {
    metadata,
    spec: { priorityClassName: name, nodeSelector, containers: containers("4"), volumes },
  });
  await until("a nomination", async () => (await read(name)).status?.nominatedNodeName === name);
}

async function placeSmallPod(pool: string): Promise<void> {
  const name = `small-${pool}`;
  await until("an attempt", async () => (await read(pool)).status?.conditions !== undefined);
  await controlPlane.send("POST", PODS, {
    metadata: { name },
    spec: { nodeSelector: { pool }, containers: containers("1") },
  });
  await sleep(15_000);
  const large = await read(pool);
  const { spec, status } = await read(name);
  console.log(`${pool}: nominated for ${large.status?.nominatedNodeName ?? "no node"}`);
  console.log(`${name}: ${spec.nodeName === undefined ? status?.conditions?.[0]?.message : "bound"}`);
}

try {
  await controlPlane.start({ "disable-admission-plugins": "ServiceAccount,TaintNodesByCondition" });
  const options = { kubeconfig: controlPlane.kubeconfig, "leader-elect": "false", "secure-port": "0" };
  await controlPlane.send("POST", "/apis/storage.k8s.io/v1/storageclasses", {
    metadata: { name: "late" },
    provisioner: "disks.example.com",
    volumeBindingMode: "WaitForFirstConsumer",
  });
  controlPlane.run("kube-scheduler", { ...options, "feature-gates": gates }, "first");
  for (const [name, policy] of Object.entries(POLICIES)) await beginBinding(name, policy);
  controlPlane.signal("first", "SIGKILL");
  for (const name of Object.keys(POLICIES))
    await controlPlane.send("PATCH", `${NODES}/${name}`, { metadata: { labels: { disk: "slow" } } });
  controlPlane.run("kube-scheduler", options, "second");
  for (const name of Object.keys(POLICIES)) await placeSmallPod(name);
} finally {
  await controlPlane.stop();
}
