import { isObject } from "../../models/kernel/index.ts";
/** The form of the requests that both servers get, and of what is compared of their answers. */

// biome-ignore lint/suspicious/noExplicitAny: answers are looked at as they come
export type Loose = any;

export type Headers = Readonly<Record<string, string | readonly string[]>>;

export interface Step {
  /** `GET`, `POST`, …, or the type of a patch: `merge`, `apply`. */
  readonly method: string;
  readonly path: string;
  readonly body?: object;
  /** Left out: the administrator makes the request. */
  readonly headers?: Headers;
  /** The part of a successful answer that is compared. Left out: none. */
  readonly show?: (body: Loose) => unknown;
}

/** Requests, each of which may depend on the body of the answer before. */
export type Steps = Generator<Step, void, Loose>;

/** Leaves out what differs from one server to the next: UIDs, times, random names, the port, and the name of the issuer. */
export function lineOf({ method, path, show }: Step, status: number, warning: string, body: Loose): string {
  const answer = status < 400 ? show?.(body) : { reason: body.reason, message: body.message };
  const sorted = (_: string, value: unknown) =>
    isObject(value) ? Object.fromEntries(Object.entries(value).sort(([one], [two]) => (one < two ? -1 : 1))) : value;
  return JSON.stringify([method, path, status, warning, answer], sorted)
    .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "UID")
    .replace(/\d{4}-\d\d-\d\dT[\d:]{8}Z/g, "TIME")
    .replace(/kube-api-access-\w{5}/g, "kube-api-access-")
    .replace(/"targetPort":\d+/, '"targetPort":"PORT"')
    .replaceAll(".svc.cluster.local", ".svc");
}

export const CORE = "/api/v1";
export const RBAC = "/apis/rbac.authorization.k8s.io/v1";

export function create(path: string, name: string, fields: Loose = {}, more: Partial<Step> = {}): Step {
  return { method: "POST", path, body: { ...fields, metadata: { name, ...fields.metadata } }, ...more };
}

/** A namespace with its default service account, which no controller creates here. */
export function* namespace(name: string, labels: object = {}): Steps {
  yield create(`${CORE}/namespaces`, name, { metadata: { labels } });
  yield create(`${CORE}/namespaces/${name}/serviceaccounts`, "default");
}

export const as = (user: string, groups: readonly string[] = []): Headers => ({
  "impersonate-user": user,
  ...(groups.length === 0 ? {} : { "impersonate-group": groups }),
});

export function rule(verbs: string, group: string, resources: string, names?: string): object {
  const resourceNames = names === undefined ? {} : { resourceNames: names.split(" ") };
  return { verbs: verbs.split(" "), apiGroups: [group], resources: resources.split(" "), ...resourceNames };
}

/** Gives a user rules in a namespace or, if that is empty, everywhere. Role and binding have the same name. */
export function* grant(user: string, home: string, name: string, rules: readonly object[]): Steps {
  const [at, kind] = home === "" ? [`${RBAC}/cluster`, "ClusterRole"] : [`${RBAC}/namespaces/${home}/`, "Role"];
  yield create(`${at}roles`, name, { rules });
  yield create(`${at}rolebindings`, name, { roleRef: { kind, name }, subjects: [{ kind: "User", name: user }] });
}
