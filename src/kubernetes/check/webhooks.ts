/**
 * Checks what happens to the cluster when the Service of a fail-closed admission webhook is down, such as whether the
 * pods that are needed to recover can still be created.
 */

import type { Webhook, WebhookConfiguration } from "../../../models/apiserver/admission/dynamic/types.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { matchesLabels, selectorOf } from "../../../models/machinery/selectors.ts";
import { displayNameOf, objectNameOf } from "../cluster/driver/names.ts";
import { Reachability } from "../cluster/driver/reachability.ts";
import { podsOf, servicesWithPods } from "../cluster/driver/workloads.ts";
import type { ManifestSpec } from "../cluster/scenario/schema.ts";
import type { Application } from "./application/index.ts";
import { podLabelsOf, serviceKey } from "./application/selection.ts";
import { failedWebhookIn } from "./deciding-fields.ts";
import type { Finding } from "./result.ts";
import { isAnswering } from "./service-ports.ts";
import { applyObjects, runningIn, type SteadyState } from "./steady-state.ts";
import { deletionOf, type Trial } from "./trial.ts";

/**
 * The API groups of the objects that controllers, kubelets and incidents write. Only a webhook that matches one of
 * these groups can block the cluster's own writes.
 */
const WRITTEN_GROUPS: readonly string[] = [
  "*",
  "",
  "apps",
  "batch",
  "policy",
  "discovery.k8s.io",
  "coordination.k8s.io",
];

/**
 * An unrelated namespace in which `check` tries to create a pod while a webhook's Service is down, to see whether the
 * webhook blocks other applications too.
 */
const BYSTANDER = { apiVersion: "v1", kind: "Namespace", metadata: { name: "seatrial-bystander" } } as KubeObject;

const ANSWER_MS = 2000;

/**
 * Returns the webhook configurations, reduced to their fail-closed webhooks. While such a webhook's Service is down,
 * the API server rejects objects that controllers, kubelets or incidents write.
 */
export function failClosedWebhooksIn(objects: readonly KubeObject[]): readonly WebhookConfiguration[] {
  return objects
    .filter((object): object is WebhookConfiguration => /^(Validating|Mutating)WebhookConfiguration$/.test(object.kind))
    .flatMap((configuration) => keeping(configuration, failsClosed));
}

/**
 * Returns whether a webhook makes the API server reject the cluster's own writes while its Service is down. Webhooks
 * with `matchConditions` are excluded, because those need CEL, which this API server lacks. The webhook has not been
 * validated, so fields may be missing.
 */
function failsClosed({ failurePolicy = "Fail", clientConfig, matchConditions = [], rules = [] }: Webhook): boolean {
  const isWritten = rules.some(({ apiGroups = [] }) => apiGroups.some((group) => WRITTEN_GROUPS.includes(group)));
  return failurePolicy === "Fail" && clientConfig?.service !== undefined && matchConditions.length === 0 && isWritten;
}

function keeping(
  configuration: WebhookConfiguration,
  isKept: (webhook: Webhook) => boolean,
): readonly WebhookConfiguration[] {
  const webhooks = (configuration.webhooks ?? []).filter(isKept);
  return webhooks.length === 0 ? [] : [{ ...configuration, webhooks }];
}

/** Returns the `namespace/name` of a webhook's Service, such as `shop/policy`. */
function serviceOf({ clientConfig: { service } }: Webhook): string {
  return `${service?.namespace}/${service?.name}`;
}

/**
 * Extends a webhook that guards `pods/binding` to guard pod creation too. The simulated API server calls no webhooks
 * for bindings, so it rejects the pod instead. Either way, the pod does not start.
 */
function withBindingsAsPods(webhook: Webhook): Webhook {
  const ofPods = rulesFor("pods/binding", webhook).map((rule) => ({
    ...rule,
    operations: ["CREATE"],
    resources: ["pods"],
  }));
  return { ...webhook, rules: [...(webhook.rules ?? []), ...ofPods] };
}

/**
 * Returns a webhook's rules that match the creation of a binding or an eviction. Returns none if its object selector
 * requires labels, because those objects have no labels.
 */
function rulesFor(subresource: "pods/binding" | "pods/eviction", { rules = [], objectSelector = {} }: Webhook) {
  if (!matchesLabels(selectorOf(objectSelector), {})) return [];
  return rules.filter(
    ({ resources, operations }) =>
      resources?.includes(subresource) && operations?.some((one) => one === "CREATE" || one === "*"),
  );
}

/**
 * Registers the webhooks whose Services answer. This happens after everything else is applied, as installers do it.
 * Returns the configurations that are in effect.
 */
export function registerWebhooks(trial: Trial, configurations: readonly WebhookConfiguration[]): readonly KubeObject[] {
  if (configurations.length === 0) return [];
  const reach = new Reachability(trial);
  const answering = servicesWithPods(trial)
    .filter((service) => isAnswering(service, reach))
    .map(serviceKey);
  const served = configurations
    .flatMap((one) => keeping(one, (webhook) => answering.includes(serviceOf(webhook))))
    .map((one) => ({ ...one, webhooks: one.webhooks!.map(withBindingsAsPods) }));
  const refused = applyObjects(trial, served);
  return served.filter((one) => !refused.has(one));
}

/** The part of the advice for `webhook-guards-all-pods` that no patch can carry out. */
export const LIMIT_WEBHOOK = "limit the webhook with an objectSelector";

/** The harm that a webhook does while its Service is down, by the id of the rule. */
const HARMS = {
  "webhook-guards-all-pods": "no pod of any other application can start; the Service has only one pod",
  "webhook-guards-kube-system": "no pod of kube-system, such as those of DNS and the network, can be created",
  "webhook-guards-itself": "its own pods cannot be created either, so it never comes back",
};

/**
 * Takes down the Service of each active webhook, tries the operations that the cluster then needs in order to recover,
 * and reports those that fail.
 */
export function webhookFindings(
  { trial: steady, loaded }: SteadyState,
  objects: readonly KubeObject[],
  { providers }: Application,
): readonly Finding[] {
  const running = runningIn(loaded);
  const configurations = failClosedWebhooksIn(objects).filter((one) => running.has(displayNameOf(one)));
  const keys = new Set(configurations.flatMap(({ webhooks = [] }) => webhooks.map(serviceOf)));
  return [...keys].flatMap((key) => {
    const { service, workloads = [] } = providers.get(key) ?? {};
    if (service === undefined) return [];
    const trial = steady.copy();
    const { namespace = "default" } = service.metadata;
    applyObjects(trial, [BYSTANDER]);
    trial.kubectl(deletionOf(objectNameOf(service)));
    trial.run(ANSWER_MS);
    const own = workloads.map((workload) => refuserOf(trial, podIn(namespace, podLabelsOf(workload)))).find(Boolean);
    const ofSystem = own ?? refuserOf(trial, podIn("kube-system", {}));
    const isAlone = workloads.flatMap((workload) => podsOf(steady, objectNameOf(workload))).length === 1;
    const refuser = ofSystem ?? (isAlone ? refuserOf(trial, podIn(BYSTANDER.metadata.name, {})) : undefined);
    const configuration = configurations.find(({ webhooks = [] }) =>
      webhooks.some((one) => one.name === refuser && serviceOf(one) === key),
    );
    if (configuration === undefined) return isAlone ? evictionGuards(configurations, key, objects) : [];
    const ofOthers = ofSystem === undefined ? "webhook-guards-all-pods" : "webhook-guards-kube-system";
    const id = own === undefined ? ofOthers : "webhook-guards-itself";
    return {
      ...objectNameOf(configuration),
      id,
      key: refuser!,
      ...(workloads.length === 1 ? { servedBy: displayNameOf(workloads[0]!) } : {}),
      severity: "warning",
      field: policyFieldOf(configuration, refuser!, objects),
      text: `has failurePolicy: Fail for webhook ${refuser}: while Service ${key} has no ready pod, ${HARMS[id]}`,
      fix:
        ofSystem === undefined
          ? `run two or more replicas, or ${LIMIT_WEBHOOK}`
          : `exempt ${[...new Set([namespace, "kube-system"])].join(" and ")} with a namespaceSelector`,
    };
  });
}

/**
 * Reports the fail-closed webhooks of `service` that guard evictions, and so can block a drain. No simulated drain
 * shows this, because the simulated API server calls no webhooks for evictions.
 */
function evictionGuards(
  configurations: readonly WebhookConfiguration[],
  service: string,
  objects: readonly KubeObject[],
): readonly Finding[] {
  return configurations.flatMap((configuration) =>
    (configuration.webhooks ?? [])
      .filter((webhook) => serviceOf(webhook) === service && rulesFor("pods/eviction", webhook).length > 0)
      .map(({ name }) => ({
        ...objectNameOf(configuration),
        id: "webhook-guards-evictions",
        key: name,
        severity: "warning",
        field: policyFieldOf(configuration, name, objects),
        text: `has failurePolicy: Fail for webhook ${name}: once a drain has evicted the only pod of Service ${service}, further evictions fail until it is back`,
        fix: "run two or more replicas with a PodDisruptionBudget, or set failurePolicy: Ignore",
      })),
  );
}

/**
 * Returns the path of a webhook's `failurePolicy` field. The index refers to the configuration as the user wrote it,
 * with all its webhooks.
 */
function policyFieldOf(configuration: KubeObject, webhook: string, objects: readonly KubeObject[]): string {
  const written = objects.find((one) => displayNameOf(one) === displayNameOf(configuration)) as WebhookConfiguration;
  return `webhooks[${written.webhooks!.findIndex(({ name }) => name === webhook)}].failurePolicy`;
}

function podIn(namespace: string, labels: Readonly<Record<string, string>>): KubeObject {
  const spec = { containers: [{ name: "main", image: "example.com/successor:1" }] };
  return { apiVersion: "v1", kind: "Pod", metadata: { name: "successor", namespace, labels }, spec } as KubeObject;
}

/**
 * Tries to write an object in a copy of the cluster, and returns the name of the webhook that makes the API server
 * reject it, if any. It watches for the first rejection, because kubectl would retry for minutes.
 */
function refuserOf(steady: Trial, object: KubeObject): string | undefined {
  const trial = steady.copy();
  let refuser: string | undefined;
  trial.cluster.observe([
    {
      onSend(_from, _to, message) {
        if (message.kind === "apiAnswer" && message.response.kind === "status")
          refuser ??= failedWebhookIn(message.response.status.message);
      },
    },
  ]);
  trial.kubectl({ kind: "apply", objects: [object as unknown as ManifestSpec] });
  trial.run(ANSWER_MS);
  return refuser;
}
