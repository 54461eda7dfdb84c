/**
 * Replaces the node of two unscheduled daemon pods under the real DaemonSet controller. One of them has a finalizer:
 * npx tsx upstream/findings/daemonset-deletes-a-pod-again.ts BINARIES
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import { ControlPlane } from "../control-plane.ts";

const NODES = "/api/v1/nodes";
const SETS = { plain: [], held: ["example.com/hold"] };
const controlPlane = new ControlPlane(process.argv[2]!);

async function addNode(name: string, waitMs: number): Promise<void> {
  await controlPlane.send("POST", NODES, { metadata: { name } });
  await sleep(waitMs);
}

try {
  await controlPlane.start({ "disable-admission-plugins": "ServiceAccount,TaintNodesByCondition" });
  const { kubeconfig } = controlPlane;
  const options = { kubeconfig, controllers: "daemonset", "leader-elect": "false", "secure-port": "0" };
  controlPlane.run("kube-controller-manager", options);
  // No scheduler runs, so no pod is bound.
  for (const [name, finalizers] of Object.entries(SETS)) {
    const labels = { app: name };
    const template = { metadata: { labels, finalizers }, spec: { containers: [{ name: "main", image: "app" }] } };
    const set = { metadata: { name }, spec: { selector: { matchLabels: labels }, template } };
    await controlPlane.send("POST", "/apis/apps/v1/namespaces/default/daemonsets", set);
  }
  await addNode("first", 15_000);
  await controlPlane.send("DELETE", `${NODES}/first`);
  await addNode("second", 5000);
  await addNode("third", 60_000);
  const { items } = await controlPlane.get<{ items: Pod[] }>("/api/v1/namespaces/default/pods");
  for (const name of Object.keys(SETS)) {
    const own = items.filter(
      ({ metadata, spec }) => metadata.labels?.["app"] === name && JSON.stringify(spec).includes("third"),
    );
    console.log(`${name}: a minute after the third node has come, it has ${own.length} pod(s)`);
  }
} finally {
  await controlPlane.stop();
}
