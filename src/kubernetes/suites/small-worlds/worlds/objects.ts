/** The manifests and requests from which small worlds are built. */
import type { KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { resourceNamed, resourceOfKind } from "../../../../../models/machinery/resources.ts";
import type { Edit, UserRequest } from "../types.ts";

export type Manifest = Pick<KubeObject, "apiVersion" | "kind" | "metadata"> & Readonly<Record<string, unknown>>;

export function manifest(
  apiVersion: string,
  kind: string,
  name: string,
  fields: object = {},
  metadata: object = {},
): Manifest {
  return { apiVersion, kind, metadata: { name, ...metadata }, ...fields };
}

export const COLLECTOR = "garbage-collector";
export const BINDER = "persistentvolume-binder";

export const LABELS = { app: "web" };

export function podSpec(fields: object = {}, image = "app:v1"): object {
  return { terminationGracePeriodSeconds: 1, containers: [{ name: "main", image }], ...fields };
}

export function pod(name: string, spec: object = {}, metadata: object = {}): Manifest {
  return manifest("v1", "Pod", name, { spec: podSpec(spec) }, { labels: LABELS, ...metadata });
}

/** Returns a workload of the group `apps` with the name `web`. */
export function workload(kind: string, spec: object = {}, ofPods: object = {}): Manifest {
  const template = { metadata: { labels: LABELS }, spec: podSpec(ofPods) };
  return manifest("apps/v1", kind, "web", { spec: { selector: { matchLabels: LABELS }, template, ...spec } });
}

export const STORAGE_CLASS = manifest("storage.k8s.io/v1", "StorageClass", "disk", { provisioner: "csi.example.com" });

export const CLAIM_SPEC = {
  accessModes: ["ReadWriteOnce"],
  storageClassName: "disk",
  resources: { requests: { storage: "1Gi" } },
};

/** An object, or its resource and name. The name may select an object as in a scenario: `web-*`. */
export type Target = Manifest | readonly [resource: string, name: string, namespace?: string];

function request(target: Target, fields: Pick<UserRequest, "verb"> & Partial<UserRequest>): UserRequest {
  const [resource, name, given = "default"] =
    "kind" in target
      ? [resourceOfKind(target.apiVersion, target.kind).name, target.metadata.name, target.metadata.namespace]
      : target;
  const namespace = resourceNamed(resource).namespaced ? given : "";
  return {
    kind: "raw",
    atMs: 0,
    session: 0,
    resource,
    namespace,
    ...(fields.verb !== "create" && { name }),
    ...fields,
  };
}

export function create(object: Manifest): UserRequest {
  return request(object, { verb: "create", object });
}

export function remove(target: Target, options: Readonly<Record<string, unknown>> = {}): UserRequest {
  return request(target, { verb: "delete", options });
}

export function patch(target: Target, body: Readonly<Record<string, unknown>>, subresource?: "status"): UserRequest {
  return request(target, { verb: "patch", type: "merge", patch: body, ...(subresource && { subresource }) });
}

export function edit(name: string, ...requests: readonly UserRequest[]): Edit {
  return { name, requests };
}

/** Returns an owner reference to an object that exists when the request is made. */
export function ownedBy({ apiVersion, kind, metadata: { name } }: Manifest, fields: object = {}): object {
  const { name: resource, namespaced } = resourceOfKind(apiVersion, kind);
  return { apiVersion, kind, name, uid: `uidOf/${resource}/${namespaced ? "default" : ""}/${name}`, ...fields };
}

export const FOREGROUND = { propagationPolicy: "Foreground" };
export const ORPHAN = { propagationPolicy: "Orphan" };

export const FIRST_POD: Target = ["pods", "*"];

export const DELETE_POD = edit("deletes a pod", remove(FIRST_POD));
export const FORCE_POD = edit("deletes a pod at once", remove(FIRST_POD, { gracePeriodSeconds: 0 }));
export const RELABEL_POD = edit("relabels a pod", patch(FIRST_POD, { metadata: { labels: { app: "other" } } }));
export const DISOWN_POD = edit("removes the owner of a pod", patch(FIRST_POD, { metadata: { ownerReferences: null } }));

/** Returns a request that makes a pod fail once it runs, by giving it a deadline that has passed. */
export function failPod(target: Target = FIRST_POD): UserRequest {
  return patch(target, { spec: { activeDeadlineSeconds: 1 } });
}

export const FAIL_POD = edit("makes a pod fail", failPod());

export const UNREADY_POD = edit(
  "makes a pod unready",
  patch(FIRST_POD, { status: { conditions: [{ type: "Ready", status: "False" }] } }, "status"),
);

export function scale(target: Target, replicas: number): Edit {
  return edit(`scales to ${replicas}`, patch(target, { spec: { replicas } }));
}

export function setImage(target: Target, image: string): Edit {
  const template = { spec: { containers: [{ name: "main", image }] } };
  return edit(`sets the image ${image}`, patch(target, { spec: { template } }));
}

export function deletion(target: Manifest, options?: typeof FOREGROUND): Edit {
  const how = options === undefined ? "" : ` with the policy ${options.propagationPolicy}`;
  return edit(`deletes ${target.kind} ${target.metadata.name}${how}`, remove(target, options));
}

export function creation(object: Manifest): Edit {
  return edit(`creates ${object.kind} ${object.metadata.name}`, create(object));
}

export function replacement(object: Manifest): Edit {
  return edit(`deletes ${object.kind} ${object.metadata.name} and creates it again`, remove(object), create(object));
}
