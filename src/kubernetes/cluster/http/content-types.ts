import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import type { AuthContext } from "./auth/context.ts";
import { type HttpRequest, headerOf } from "./http.ts";
import { PROTOBUF } from "./protobuf-encoding.ts";

/**
 * The form in which an API response presents objects to the client, such as protobuf, metadata only, or a table for
 * `kubectl get`.
 */
export type ResponseFormat =
  | { readonly kind: "objects" }
  /** Full objects, encoded as protobuf. */
  | { readonly kind: "protobuf" }
  /** Only the objects' metadata. */
  | { readonly kind: "metadata" }
  /** A table, as `kubectl get` prints it. */
  | { readonly kind: "table"; readonly includeObject: "None" | "Metadata" | "Object" }
  /** The log of a pod's container. An empty `container` means the pod's only container. */
  | { readonly kind: "log"; readonly container: string }
  /** The resource usage of the listed pods, or of their nodes. An empty `name` means all of them. */
  | { readonly kind: "usage"; readonly of: string; readonly name: string }
  /**
   * The response is a new token for the service account that was read, issued according to the TokenRequest in
   * `request`, and signed with the key in `auth`.
   */
  | { readonly kind: "token"; readonly request: KubeObject; readonly auth: AuthContext };

const OBJECTS: ResponseFormat = { kind: "objects" };

const TYPES = ["", "*/*", "application/*", "application/json"];

/**
 * Returns the first supported format in the `Accept` header, or null if there is none (apiserver
 * endpoints/handlers/negotiation). Protobuf is chosen last, because it is more expensive for seatrial than JSON.
 *
 * @param hasProtobuf whether protobuf is available, which it is only for built-in resources
 */
export function parseAccept(http: HttpRequest, query: URLSearchParams, hasProtobuf = false): ResponseFormat | null {
  const clauses = headerOf(http, "accept").split(",");
  for (const clause of clauses) {
    const [type = "", ...parameters] = clause.split(";").map((part) => part.trim());
    if (!TYPES.includes(type)) continue;
    const values = new Map(parameters.map((parameter) => parameter.split("=") as [string, string]));
    const as = values.get("as");
    if (as === undefined) return OBJECTS;
    if (values.get("g") !== "meta.k8s.io" || values.get("v") !== "v1") continue;
    if (as === "PartialObjectMetadata" || as === "PartialObjectMetadataList") return { kind: "metadata" };
    if (as === "Table") return { kind: "table", includeObject: includedBy(query) };
  }
  const isProtobuf = (clause: string) => clause.trim().startsWith(PROTOBUF) && !clause.includes("as=");
  return hasProtobuf && clauses.some(isProtobuf) ? { kind: "protobuf" } : null;
}

function includedBy(query: URLSearchParams): "None" | "Metadata" | "Object" {
  const wanted = query.get("includeObject");
  return wanted === "None" || wanted === "Object" ? wanted : "Metadata";
}
