/**
 * Lets a quota refuse the ReplicaSets of two Deployments under the real controller, for ten seconds and for four minutes:
 * npx tsx upstream/findings/deployment-is-given-up.ts BINARIES
 */
import { setTimeout as sleep } from "node:timers/promises";
import { ControlPlane } from "../control-plane.ts";

const controlPlane = new ControlPlane(process.argv[2]!);

async function refuseFor(name: string, seconds: number): Promise<void> {
  const quotas = `/api/v1/namespaces/${name}/resourcequotas`;
  const apps = `/apis/apps/v1/namespaces/${name}`;
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "app" }] } };
  await controlPlane.send("POST", "/api/v1/namespaces", { metadata: { name } });
  await controlPlane.send("POST", quotas, { metadata: { name }, spec: { hard: { "count/replicasets.apps": "0" } } });
  await sleep(5000);
  await controlPlane.send("POST", `${apps}/deployments`, {
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template },
  });
  await sleep(seconds * 1000);
  await controlPlane.send("DELETE", `${quotas}/${name}`);
  await sleep(660_000);
  const { items } = await controlPlane.get<{ items: object[] }>(`${apps}/replicasets`);
  console.log(`${name}: 11 minutes after the quota has gone, it has ${items.length} ReplicaSet(s)`);
}

try {
  await controlPlane.start();
  const { kubeconfig } = controlPlane;
  const options = { kubeconfig, controllers: "deployment,resourcequota", "leader-elect": "false", "secure-port": "0" };
  controlPlane.run("kube-controller-manager", options);
  await sleep(15_000);
  await Promise.all([refuseFor("short", 10), refuseFor("long", 240)]);
} finally {
  await controlPlane.stop();
}
