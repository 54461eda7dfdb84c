/** Connects pods with their service accounts (kubernetes plugin/pkg/admission/serviceaccount/admission.go). */
import { nameSuffix } from "../../machinery/hash.ts";
import type { Container, Pod, PodSpec, Volume } from "../../machinery/kinds/index.ts";
import { annotationOf } from "../../machinery/meta.ts";
import { notFound } from "../../machinery/status.ts";
import { MIRROR_POD_ANNOTATION, MOUNTABLE_SECRETS_ANNOTATION } from "../../machinery/well-known.ts";
import type { ServiceAccount } from "../kinds/service-account.ts";
import type { AdmissionContext, AdmissionPlugin } from "../strategy.ts";
import { isCreateOf, refusedCreate } from "./creates.ts";

type Named = { readonly name?: string };

interface AccountPod extends Pod {
  readonly spec: PodSpec & {
    readonly automountServiceAccountToken?: boolean;
    readonly imagePullSecrets?: readonly Named[];
  };
}

const DEFAULT = "default";
const TOKEN_VOLUME_PREFIX = "kube-api-access-";
const TOKEN_PATH = "/var/run/secrets/kubernetes.io/serviceaccount";

const TOKEN_SOURCES = {
  defaultMode: 0o644,
  sources: [
    { serviceAccountToken: { expirationSeconds: 3607, path: "token" } },
    { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
    {
      downwardAPI: { items: [{ path: "namespace", fieldRef: { apiVersion: "v1", fieldPath: "metadata.namespace" } }] },
    },
  ],
};

/**
 * Requires a pod's service account to exist, and adds a volume with the account's token and the account's image pull
 * secrets to the pod.
 */
export const serviceAccountToken: AdmissionPlugin = {
  name: "ServiceAccountToken",
  admit(context, request, object) {
    const pod = object as AccountPod;
    // Validation refuses a pod without containers.
    if (!isCreateOf("pods", request) || isMirror(pod) || !Array.isArray(pod.spec?.containers)) return object;
    const name = pod.spec.serviceAccountName || DEFAULT;
    const account = accountNamed(context, request.namespace, name);
    if (account === null) return object;
    const isMounted = pod.spec.automountServiceAccountToken ?? account.automountServiceAccountToken ?? true;
    const imagePullSecrets = pod.spec.imagePullSecrets?.length ? undefined : account.imagePullSecrets;
    const spec = {
      ...(isMounted ? withToken(pod) : pod.spec),
      ...(imagePullSecrets?.length ? { imagePullSecrets } : {}),
      serviceAccountName: name,
      serviceAccount: name,
    };
    return { ...pod, spec };
  },
  validate(context, request, object) {
    if (!isCreateOf("pods", request)) return null;
    const pod = object as AccountPod;
    const why = isMirror(pod) ? mirrorError(pod) : accountError(context, request.namespace, pod);
    return why === null ? null : refusedCreate(request, why);
  },
};

function isMirror(pod: Pod): boolean {
  return annotationOf(pod, MIRROR_POD_ANNOTATION) !== null;
}

/**
 * Returns the service account, or null if it does not exist. The `default` account is treated as always existing,
 * whereas the real plugin waits up to two seconds for it in a new namespace.
 */
function accountNamed(context: AdmissionContext, namespace: string, name: string): ServiceAccount | null {
  const account = context.get("serviceaccounts", namespace, name);
  return account ?? (name === DEFAULT ? { apiVersion: "v1", kind: "ServiceAccount", metadata: { name } } : null);
}

/** Mounts the service account token in all containers that have no other mount at the token's path. */
function withToken({ metadata, spec }: Pod): PodSpec {
  const { initContainers, containers, volumes = [] } = spec;
  const lacksToken = ({ volumeMounts = [] }: Container) =>
    !volumeMounts.some((mount) => (mount as { readonly mountPath?: string }).mountPath === TOKEN_PATH);
  if (![...(initContainers ?? []), ...containers].some(lacksToken)) return spec;
  const own = volumes.find(({ name }) => name?.startsWith(TOKEN_VOLUME_PREFIX));
  const name =
    own?.name ?? TOKEN_VOLUME_PREFIX + nameSuffix(`${metadata.namespace}/${metadata.name || metadata.generateName}`);
  const mount = { name, readOnly: true, mountPath: TOKEN_PATH };
  const mounted = (container: Container) =>
    lacksToken(container) ? { ...container, volumeMounts: [...(container.volumeMounts ?? []), mount] } : container;
  return {
    ...spec,
    volumes: own === undefined ? [...volumes, { name, projected: TOKEN_SOURCES }] : volumes,
    ...(initContainers === undefined ? {} : { initContainers: initContainers.map(mounted) }),
    containers: containers.map(mounted),
  };
}

function accountError(context: AdmissionContext, namespace: string, pod: AccountPod): string | null {
  const name = pod.spec.serviceAccountName ?? "";
  if (name === "") return `no service account specified for pod ${namespace}/${pod.metadata.name}`;
  const account = accountNamed(context, namespace, name);
  if (account === null)
    return `error looking up service account ${namespace}/${name}: ${notFound("serviceaccount", name).message}`;
  if (!/^(1|t|T|true|True|TRUE)$/.test(annotationOf(account, MOUNTABLE_SECRETS_ANNOTATION) ?? "")) return null;
  const isListed = ({ secret, list }: SecretUse) => account[list]?.some((one) => one.name === secret);
  const use = secretUses(pod).find((one) => !isListed(one));
  if (use === undefined) return null;
  const kind = use.list === "secrets" ? "secret" : "imagePullSecret";
  return `${use.where}="${use.secret}" is not allowed because service account ${name} does not reference that ${kind}`;
}

function mirrorError(pod: AccountPod): string | null {
  if (pod.spec.serviceAccountName) return "a mirror pod may not reference service accounts";
  const sources = (pod.spec.volumes ?? []).flatMap(projectedSources);
  if (secretUses(pod).length > 0 || sources.some((source) => "secret" in source))
    return "a mirror pod may not reference secrets";
  if (!sources.some((source) => "serviceAccountToken" in source)) return null;
  return "a mirror pod may not use ServiceAccountToken volume projections";
}

function projectedSources(volume: Volume): readonly object[] {
  return (volume["projected"] as { readonly sources?: readonly object[] } | undefined)?.sources ?? [];
}

/**
 * A reference from a pod to a Secret. `list` is the field of the service account that may also have to list that
 * Secret.
 */
interface SecretUse {
  readonly where: string;
  readonly secret: string;
  readonly list: "secrets" | "imagePullSecrets";
}

function secretUses({ spec }: AccountPod): readonly SecretUse[] {
  const use = (where: string, secret: string | undefined): readonly SecretUse[] =>
    secret === undefined ? [] : [{ where: `${where} secret.secretName`, secret, list: "secrets" }];
  const ofContainer = (kind: string, { name, env = [], envFrom = [] }: Container) => [
    ...(env as readonly (Named & { readonly valueFrom?: { readonly secretKeyRef?: Named } })[]).flatMap((variable) =>
      use(`${kind} ${name} with envVar ${variable.name} referencing`, variable.valueFrom?.secretKeyRef?.name),
    ),
    ...(envFrom as readonly { readonly secretRef?: Named }[]).flatMap(({ secretRef }) =>
      use(`${kind} ${name} with envFrom referencing`, secretRef?.name),
    ),
  ];
  return [
    ...(spec.volumes ?? []).flatMap((volume) =>
      use("volume with", (volume["secret"] as { readonly secretName?: string } | undefined)?.secretName),
    ),
    ...(spec.initContainers ?? []).flatMap((container) => ofContainer("init container", container)),
    ...spec.containers.flatMap((container) => ofContainer("container", container)),
    ...(spec.imagePullSecrets ?? []).map(
      ({ name = "" }, i): SecretUse => ({
        where: `imagePullSecrets[${i}].name`,
        secret: name,
        list: "imagePullSecrets",
      }),
    ),
  ];
}
