/**
 * Shows four findings on the real scheduler. Each has nodes of its own, and a case for comparison:
 * npx tsx upstream/findings/scheduler.ts BINARIES
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import { ControlPlane, until } from "../control-plane.ts";

const PODS = "/api/v1/namespaces/default/pods";
const NODES = "/api/v1/nodes";
const controlPlane = new ControlPlane(process.argv[2]!);

const main = { name: "main", image: "app:v1" };
const amounts = (amount: number) => ({ cpu: `${amount}`, memory: `${amount}Gi` });
const requesting = (amount: number) => ({ resources: { requests: amounts(amount) } });

async function addNode(pool: string, name: string, size = 4, status = {}): Promise<void> {
  const allocatable = { ...amounts(size), pods: "20" };
  await controlPlane.send("POST", NODES, { metadata: { name, labels: { pool } }, status: { allocatable, ...status } });
}

/** Creates a pod, and returns its node, or the reason why it has none. */
async function place(pool: string, name: string, spec: object): Promise<string> {
  await sleep(1000);
  const pod = { metadata: { name, labels: { pool } }, spec: { nodeSelector: { pool }, containers: [main], ...spec } };
  await controlPlane.send("POST", PODS, pod);
  const resultOf = ({ spec, status }: Pod) => spec.nodeName ?? status?.conditions?.[0]?.message;
  const read = async () => resultOf(await controlPlane.get<Pod>(`${PODS}/${name}`));
  await until("an attempt", async () => (await read()) !== undefined);
  return (await read())!;
}

async function remove(name: string): Promise<void> {
  await controlPlane.send("DELETE", `${PODS}/${name}?gracePeriodSeconds=0`);
}

async function tryOut(pool: string, name: string, spec: object): Promise<void> {
  console.log(`${pool}, ${name}: ${await place(pool, name, spec)}`);
  await remove(name);
}

async function podLevelRequests(pool: string): Promise<void> {
  await addNode(pool, "small");
  await addNode(pool, "large", 16);
  await place(pool, "running", { nodeName: "large", containers: [{ ...main, ...requesting(2) }] });
  await tryOut(pool, "on-the-container", { containers: [{ ...main, ...requesting(3) }] });
  await tryOut(pool, "on-the-pod", requesting(3));
}

async function hostPorts(pool: string): Promise<void> {
  const spec = { containers: [{ ...main, ports: [{ containerPort: 80, hostPort: 80 }] }] };
  await addNode(pool, "taken");
  await place(pool, "first", { ...spec, nodeName: "taken" });
  await tryOut(pool, "before-the-second", spec);
  await place(pool, "second", { ...spec, nodeName: "taken" });
  await remove("second");
  await tryOut(pool, "after-the-second", spec);
}

/** Four nodes have an image. The one without a pod had it first. */
async function imageScores(pool: string): Promise<void> {
  const images = [{ names: ["big:v1"], sizeBytes: 1e9 }];
  const spec = { containers: [{ ...main, image: "big:v1" }] };
  await addNode(pool, "empty", 4, { images });
  await tryOut(pool, "alone", { ...spec, nodeSelector: { pool: "none" } });
  for (const name of ["used-1", "used-2", "used-3"]) {
    await addNode(pool, name, 4, { images });
    await place(pool, name, { nodeName: name, containers: [{ ...main, ...requesting(1) }] });
  }
  await tryOut(pool, "before-a-change", spec);
  await controlPlane.send("PATCH", `${NODES}/empty`, { metadata: { labels: { changed: "true" } } });
  await tryOut(pool, "after-a-change", spec);
}

async function excludedNamespaces(pool: string): Promise<void> {
  const avoiding = (operator: string, values: readonly string[]) => {
    const namespaceSelector = { matchExpressions: [{ key: "kubernetes.io/metadata.name", operator, values }] };
    const term = { topologyKey: "pool", labelSelector: { matchLabels: { pool } }, namespaceSelector };
    return { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
  };
  await addNode(pool, "shared");
  await place(pool, "neighbour", {});
  await tryOut(pool, "in-another", avoiding("In", ["kube-system"]));
  await tryOut(pool, "not-in-its-own", avoiding("NotIn", ["default"]));
}

try {
  await controlPlane.start({ "disable-admission-plugins": "ServiceAccount,TaintNodesByCondition" });
  const { kubeconfig } = controlPlane;
  controlPlane.run("kube-scheduler", { kubeconfig, "leader-elect": "false", "secure-port": "0" });
  await imageScores("images");
  await podLevelRequests("requests");
  await hostPorts("ports");
  await excludedNamespaces("namespaces");
} finally {
  await controlPlane.stop();
}
