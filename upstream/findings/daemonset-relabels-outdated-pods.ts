/**
 * Rolls two DaemonSets back under the real controllers. One of them has adopted a second revision of that template:
 * npx tsx upstream/findings/daemonset-relabels-outdated-pods.ts BINARIES
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { DaemonSet, Pod } from "../../models/machinery/kinds/index.ts";
import { ControlPlane } from "../control-plane.ts";

const SETS = "/apis/apps/v1/namespaces/default/daemonsets";
const controlPlane = new ControlPlane(process.argv[2]!);

async function rollBack(app: string, hasTwin: boolean): Promise<void> {
  const specOf = (image: string) => ({
    selector: { matchLabels: { app } },
    template: { metadata: { labels: { app } }, spec: { containers: [{ name: "main", image }] } },
  });
  const create = (name: string) => () =>
    controlPlane.send("POST", SETS, { metadata: { name }, spec: specOf("app:v1") });
  const update = (image: string) => () => controlPlane.send("PATCH", `${SETS}/${app}`, { spec: specOf(image) });
  const twin = [create("twin"), () => controlPlane.send("DELETE", `${SETS}/twin?propagationPolicy=Orphan`)];
  for (const step of [create(app), update("app:v2"), ...(hasTwin ? twin : []), update("app:v1")]) {
    await step();
    await sleep(5000);
  }
  await sleep(30_000);
  const { items } = await controlPlane.get<{ items: Pod[] }>(`/api/v1/pods?labelSelector=app=${app}`);
  const { status } = await controlPlane.get<DaemonSet>(`${SETS}/${app}`);
  const images = items.map(({ spec }) => spec.containers[0]!.image);
  console.log(
    `${app}: after the rollback to app:v1, its pod has ${images}; updated: ${status?.updatedNumberScheduled}`,
  );
}

try {
  await controlPlane.start({ "disable-admission-plugins": "ServiceAccount,TaintNodesByCondition" });
  const { kubeconfig } = controlPlane;
  const controllers = "daemonset,garbagecollector";
  controlPlane.run("kube-controller-manager", { kubeconfig, controllers, "leader-elect": "false", "secure-port": "0" });
  await controlPlane.send("POST", "/api/v1/nodes", { metadata: { name: "node-1" } });
  await sleep(15_000);
  await Promise.all([rollBack("plain", false), rollBack("with-twin", true)]);
} finally {
  await controlPlane.stop();
}
