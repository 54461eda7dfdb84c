import { MIRROR_POD_ANNOTATION, MOUNTABLE_SECRETS_ANNOTATION } from "../../../models/machinery/well-known.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { containersOf } from "../../cluster/containers.ts";
import { same } from "../../cluster/objects.ts";
import type { Value } from "../kinds/shape.ts";
import { absenceOf, type Check, checkedBy, type Known, type Write } from "./writes.ts";

const TOKEN_PATH = "/var/run/secrets/kubernetes.io/serviceaccount";

export const ACCOUNTS: Check = {
  plugins: ["ServiceAccount", "ServiceAccountToken"],
  resources: ["pods"],
  verb: "create",
  refusal: /service account|a mirror pod may not/,
  violationOf(write, known) {
    const { spec } = write.asked;
    if (isMirror(write.asked)) return mirrorViolationOf(spec);
    const account = accountOf(write, known);
    if (account === undefined) return absenceOf(`its account ${accountNameOf(spec)}`, write, known);
    if (!/^(1|t|true)$/i.test(account.metadata.annotations?.[MOUNTABLE_SECRETS_ANNOTATION] ?? "")) return null;
    const unlisted = [
      ...secretsOf(spec).filter((name) => !namesOf(account.secrets).includes(name)),
      ...namesOf(spec.imagePullSecrets).filter((name) => !namesOf(account.imagePullSecrets).includes(name)),
    ];
    return unlisted.length === 0 ? null : `its account does not list Secret ${unlisted[0]}`;
  },
  differenceOf(write, known) {
    const { spec: asked } = write.asked;
    const { spec } = write.admitted;
    const mirrors = isMirror(write.asked);
    const account = mirrors ? { automountServiceAccountToken: false } : accountOf(write, known);
    if ((spec.serviceAccountName ?? "") !== (mirrors ? "" : accountNameOf(asked))) return "it gets another account";
    const pulled = asked.imagePullSecrets?.length > 0 ? asked.imagePullSecrets : account.imagePullSecrets;
    if (!same(namesOf(spec.imagePullSecrets), namesOf(pulled)))
      return `it gets the wrong ${describeMismatch("imagePullSecrets", namesOf(pulled), namesOf(spec.imagePullSecrets))}`;
    const isDue = !mirrors && (asked.automountServiceAccountToken ?? account.automountServiceAccountToken ?? true);
    return tokenDifferenceOf(asked, spec, isDue);
  },
};

export const podsFollowTheirAccounts: ClusterProperty = {
  id: "apiserver/admission/pods-follow-their-accounts",
  summary:
    "A new pod is refused exactly if its service account is missing or forbids one of its Secrets. It gets the account's pull secrets, and its token unless the pod or the account opts out.",
  source:
    "kubernetes reference, Managing Service Accounts: ServiceAccount admission controller; plugin/pkg/admission/serviceaccount",
  ...checkedBy(ACCOUNTS),
};

function isMirror({ metadata }: Value): boolean {
  return metadata.annotations?.[MIRROR_POD_ANNOTATION] !== undefined;
}

function accountNameOf({ serviceAccountName, serviceAccount }: Value): string {
  return serviceAccountName || serviceAccount || "default";
}

/**
 * Returns the ServiceAccount of a new pod, or undefined if it does not exist. The account `default` always counts as
 * existing, because the real plugin waits for the controller that creates it.
 */
function accountOf({ request, asked }: Write, known: Known): Value {
  const name = accountNameOf(asked.spec);
  return (
    known.get("serviceaccounts", `${request.namespace}/${name}`) ?? (name === "default" ? { metadata: {} } : undefined)
  );
}

function namesOf(references: readonly Value[] = []): readonly string[] {
  return references.map(({ name }) => name);
}

/**
 * Returns the names of the Secrets that a pod's volumes and environment variables use. Projected volumes are skipped,
 * because a ServiceAccount does not restrict their Secrets.
 */
function secretsOf(spec: Value): readonly string[] {
  const ofContainers = containersOf(spec).flatMap(({ env = [], envFrom = [] }: Value) => [
    ...env.map(({ valueFrom }: Value) => valueFrom?.secretKeyRef?.name),
    ...envFrom.map(({ secretRef }: Value) => secretRef?.name),
  ]);
  return [...(spec.volumes ?? []).map(({ secret }: Value) => secret?.secretName), ...ofContainers].filter(Boolean);
}

function sourcesOf(volume: Value): readonly Value[] {
  return volume?.projected?.sources ?? [];
}

function mirrorViolationOf(spec: Value): string | null {
  const refers =
    Boolean(spec.serviceAccountName || spec.serviceAccount) ||
    secretsOf(spec).length + namesOf(spec.imagePullSecrets).length > 0 ||
    (spec.volumes ?? [])
      .flatMap(sourcesOf)
      .some(({ secret, serviceAccountToken }: Value) => secret || serviceAccountToken);
  return refers ? "a mirror pod names an account, a token or a Secret" : null;
}

/**
 * Describes a container whose service account token mount is wrong after admission, or returns null. `isDue` says
 * whether the pod should get a token. A container that already has a mount at the token's path keeps that mount.
 */
function tokenDifferenceOf(asked: Value, spec: Value, isDue: boolean): string | null {
  const mountsOf = ({ volumeMounts = [] }: Value) =>
    volumeMounts.filter(({ mountPath }: Value) => mountPath === TOKEN_PATH);
  const isToken = ({ name, readOnly }: Value) =>
    readOnly === true &&
    (namesOf(asked.volumes).includes(name)
      ? name.startsWith("kube-api-access-")
      : sourcesOf(spec.volumes?.find((volume: Value) => volume.name === name)).some((one) => one.serviceAccountToken));
  const given = containersOf(spec);
  for (const [i, container] of containersOf(asked).entries()) {
    const own = mountsOf(container);
    const mounts = mountsOf(given[i]);
    if (own.length > 0 || !isDue) {
      if (!same(namesOf(own), namesOf(mounts))) return `container ${container.name} gets a token that it must not have`;
    } else if (mounts.length !== 1 || !isToken(mounts[0])) return `container ${container.name} gets no read-only token`;
  }
  return null;
}
