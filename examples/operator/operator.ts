import * as k8s from "@kubernetes/client-node";

// An ordinary operator, which knows nothing of a simulator. Each deployment with several replicas gets a disruption
// budget, so that `kubectl drain` takes its pods one at a time.

const config = new k8s.KubeConfig();
config.loadFromDefault();
const apps = config.makeApiClient(k8s.AppsV1Api);
const policy = config.makeApiClient(k8s.PolicyV1Api);
const deployments = k8s.makeInformer(config, "/apis/apps/v1/deployments", () => apps.listDeploymentForAllNamespaces());

async function reconcile(namespace: string, name: string): Promise<void> {
  const deployment = deployments.get(name, namespace);
  // The garbage collector deletes the budget of a deployment that is gone.
  if (deployment === undefined) return;
  const { uid = "" } = deployment.metadata ?? {};
  const { replicas = 1, selector } = deployment.spec!;
  if (replicas > 1) {
    const metadata = { name, ownerReferences: [{ apiVersion: "apps/v1", kind: "Deployment", name, uid }] };
    const body = { metadata, spec: { maxUnavailable: 1, selector } };
    await policy.createNamespacedPodDisruptionBudget({ namespace, body }).catch(unless(409));
  } else await policy.deleteNamespacedPodDisruptionBudget({ namespace, name }).catch(unless(404));
}

/** Ignores the answer with this code: what was asked for is already so. */
const unless = (code: number) => (error: unknown) => {
  if (!(error instanceof k8s.ApiException) || error.code !== code) throw error;
};

// A work queue: one deployment at a time, and again after a failure.
const queue = new Set<string>();
let isWorking = false;

async function work(): Promise<void> {
  if (isWorking) return;
  isWorking = true;
  for (const key of queue) {
    queue.delete(key);
    const [namespace = "", name = ""] = key.split("/");
    await reconcile(namespace, name).catch((error) => {
      console.error(`${key}: ${error.message}`);
      setTimeout(() => add(key), 1000);
    });
  }
  isWorking = false;
}

function add(key: string): void {
  queue.add(key);
  void work();
}

const changed = ({ metadata }: k8s.V1Deployment) => add(`${metadata?.namespace}/${metadata?.name}`);
deployments.on("add", changed);
deployments.on("update", changed);
// An informer stops when its connection breaks.
deployments.on("error", () => setTimeout(() => deployments.start(), 1000));
// Somebody else may have deleted a budget.
setInterval(() => deployments.list().forEach(changed), 10_000);
await deployments.start();
