import type { ApiResponse } from "../../models/machinery/api.ts";
import { POD_SECURITY_LABEL_PREFIX } from "../../models/machinery/well-known.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { same } from "../cluster/objects.ts";
import { checkedBy, type Known, type Write } from "./admission/writes.ts";
import type { Value } from "./kinds/shape.ts";
import { allContainersOf, controlsBrokenBy, controlsNamedBy, type Standard } from "./pod-security-standards.ts";

const LEVEL = /^(privileged|baseline|restricted)$/;
const VERSION = /^(latest|v1\.(0|[1-9]\d*))$/;

const templateOf = ({ spec }: Value) => spec?.template;

/** For each resource, a function that returns the pod or the pod template in an object. */
const PODS: Readonly<Record<string, (object: Value) => Value>> = {
  pods: (pod) => pod,
  podtemplates: ({ template }) => template,
  cronjobs: ({ spec }) => templateOf(spec?.jobTemplate ?? {}),
  ...Object.fromEntries(
    ["replicationcontrollers", "replicasets", "deployments", "statefulsets", "daemonsets", "jobs"].map((name) => [
      name,
      templateOf,
    ]),
  ),
};

/**
 * Checks that Pod Security admission enforces and warns about the standards of a namespace. The property does not check
 * warnings for updates, or for the pods that already exist when a standard gets stricter.
 */
export const podSecurityIsEnforced: ClusterProperty = {
  id: "apiserver/pod-security-is-enforced",
  summary:
    "Pod Security refuses a new pod or image exactly if the pod breaks the standard that its namespace enforces, and a namespace exactly if it gets an invalid standard. A new pod or workload is warned of exactly the controls that it breaks.",
  source: "kubernetes concepts, Pod Security Standards; Pod Security Admission",
  ...checkedBy({
    plugins: ["PodSecurity"],
    resources: ["namespaces", ...Object.keys(PODS)],
    isForAllClients: true,
    isAbout: ({ subresource }) => subresource !== "status",
    refusal: /violates PodSecurity|metadata\.labels\[pod-security\./,
    violationOf(write, known) {
      const { request, old, asked } = write;
      if (request.subresource !== "") return undefined;
      if (request.resource === "namespaces") {
        const invalid = invalidLabelsOf(asked);
        return invalid.length === 0 || same(invalid, invalidLabelsOf(old)) ? null : `${invalid[0]} is not valid`;
      }
      if (request.resource !== "pods" || (old !== null && same(imagesOf(old), imagesOf(asked)))) return null;
      const standard = standardsOf(write, known)?.enforce;
      if (standard === undefined) return undefined;
      const broken = controlsBrokenBy(asked, standard);
      return broken.length === 0 ? null : `it breaks [${broken.join(", ")}] of ${nameOf(standard)}`;
    },
    differenceOf(write, known) {
      const { request, old, admitted, warnings } = write;
      // Defaults can add a host port, so this reads the answer.
      const pod = old === null ? PODS[request.resource]?.(admitted) : undefined;
      const standard = pod && standardsOf(write, known)?.warn;
      if (!standard) return null;
      const due = controlsBrokenBy(pod, standard);
      const given = controlsNamedBy(warnings.find((one) => one.startsWith("would violate PodSecurity")) ?? "");
      return same(due, given)
        ? null
        : `for ${nameOf(standard)} it warns of the wrong ${describeMismatch("controls", due, given)}`;
    },
  }),
};

export function isRefusedByPodSecurity(response: ApiResponse): boolean {
  return response.kind === "status" && response.status.message.includes("violates PodSecurity");
}

function imagesOf({ spec }: Value): readonly string[] {
  return allContainersOf(spec).map(({ image }) => image);
}

function nameOf({ level, minor }: Standard): string {
  return `${level}:${Number.isFinite(minor) ? `v1.${minor}` : "latest"}`;
}

function labelOf(namespace: Value, name: string): string | undefined {
  return namespace?.metadata.labels?.[POD_SECURITY_LABEL_PREFIX + name];
}

function invalidLabelsOf(namespace: Value): readonly string[] {
  return ["enforce", "audit", "warn"]
    .flatMap((mode) => [[mode, LEVEL] as const, [`${mode}-version`, VERSION] as const])
    .flatMap(([name, form]) => {
      const value = labelOf(namespace, name);
      return value === undefined || form.test(value) ? [] : `${name}=${value}`;
    });
}

/**
 * Returns the Pod Security standards that a write's namespace enforces and warns about. Without a level of its own,
 * `warn` follows `enforce`. Returns undefined if the namespace has an invalid Pod Security label.
 */
function standardsOf({ request }: Write, known: Known): Record<"enforce" | "warn", Standard> | undefined {
  const namespace = known.get("namespaces", request.namespace);
  if (invalidLabelsOf(namespace).length > 0) return undefined;
  const standard = (level = "privileged", version = "latest") => ({
    level,
    minor: version === "latest" ? Number.POSITIVE_INFINITY : Number(version.split(".")[1]),
  });
  const [enforce, version, warn, warnVersion] = ["enforce", "enforce-version", "warn", "warn-version"].map((name) =>
    labelOf(namespace, name),
  );
  return {
    enforce: standard(enforce, version),
    warn: warn === undefined ? standard(enforce, warnVersion ?? version) : standard(warn, warnVersion),
  };
}
