/**
 * Maintains the Secrets that hold service account tokens (kubernetes
 * pkg/controller/serviceaccount/tokens_controller.go).
 */
import { base64 } from "../../machinery/base64.ts";
import { informer } from "../../machinery/client/informer-spec.ts";
import { deleteRequest, getRequest, updateRequest } from "../../machinery/client/requests.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { KubeObject, Secret } from "../../machinery/kinds/index.ts";
import { annotationOf, keyOf, splitKey, withMeta } from "../../machinery/meta.ts";
import { isConflict, isNotFound, isSuccess } from "../../machinery/status.ts";
import { claimsOfSecretToken, hashKey, signedToken } from "../../machinery/tokens.ts";
import { ACCOUNT_NAME_ANNOTATION, ACCOUNT_UID_ANNOTATION, TOKEN_SECRET_TYPE } from "../../machinery/well-known.ts";
import { type Controller, type ControllerTurn, DONE, type Outcome } from "../controller.ts";
import { errorOf, retry } from "../shared/answers.ts";
import { note } from "./notes.ts";

export { NOTE_NAMES as SERVICE_ACCOUNT_TOKEN_NOTES } from "./notes.ts";

interface TokenConfig {
  /** The CA certificate of the API server, in PEM format [--root-ca-file]. */
  readonly authority: string;
  /** The secret key with which tokens are signed. Without it, a token cannot be guessed. */
  readonly key: string;
}

const RECHECK_US = 1_000_000;

/**
 * The Secret whose ServiceAccount is being read from the API server, or null if the pending request is the last one of
 * the sync.
 */
type Task = Secret | null;
type Turn = ControllerTurn<null, TokenConfig>;

/** Puts a token into each Secret that asks for one, and deletes the Secret if its account does not exist. */
export const serviceAccountTokens: Controller<null, Task, TokenConfig> = {
  name: "serviceaccount-token",
  isDisabledByDefault: true,
  informers: [informer("secrets"), informer("serviceaccounts")],
  workers: 1,
  defaults: { authority: "", key: "" },
  initial: null,
  observe(turn, { resource, type, object }) {
    if (resource === "secrets" && isToken(object as Secret)) turn.enqueue(keyOf(object));
    if (resource !== "serviceaccounts" || type === "added") return;
    for (const secret of turn.view<Secret>("secrets").list(object.metadata.namespace))
      if (isToken(secret) && accountNameOf(secret) === object.metadata.name) turn.enqueue(keyOf(secret));
  },
  sync(turn, key) {
    const [namespace, name] = splitKey(key);
    const secret = turn.view<Secret>("secrets").get(namespace, name);
    if (secret === null || !isToken(secret)) return DONE;
    const account = turn.view("serviceaccounts").get(namespace, accountNameOf(secret));
    if (account !== null && isAccountOf(secret, account)) return fill(turn, secret, account);
    // The cache may not have the account yet.
    return { kind: "call", request: getRequest("serviceaccounts", namespace, accountNameOf(secret)), task: secret };
  },
  answered(turn, key, secret, response) {
    if (secret === null)
      return isSuccess(response) || isNotFound(response) || isConflict(response) ? DONE : retry(errorOf(response));
    if (response?.kind === "object" && isAccountOf(secret, response.object)) {
      // If the account goes before the cache has seen it, no event tells of that.
      turn.enqueueAfter(key, RECHECK_US);
      return fill(turn, secret, response.object);
    }
    if (response?.kind !== "object" && !isNotFound(response)) return retry(errorOf(response));
    turn.note(note.deleted);
    const { namespace = "", name, uid = "" } = secret.metadata;
    return { kind: "call", request: deleteRequest("secrets", namespace, name, { preconditions: { uid } }), task: null };
  },
};

function isToken(secret: Secret): boolean {
  return secret.type === TOKEN_SECRET_TYPE;
}

function accountNameOf(secret: Secret): string {
  return annotationOf(secret, ACCOUNT_NAME_ANNOTATION) ?? "";
}

/**
 * Whether a token Secret belongs to this ServiceAccount. A Secret that is annotated with a UID does not belong to a
 * later account with the same name.
 */
function isAccountOf(secret: Secret, { metadata }: KubeObject): boolean {
  return (annotationOf(secret, ACCOUNT_UID_ANNOTATION) || metadata.uid) === metadata.uid;
}

function fill(turn: Turn, secret: Secret, account: KubeObject): Outcome<Task> {
  const { authority, key } = turn.config;
  const { namespace = "", name, uid = "" } = account.metadata;
  const claims = claimsOfSecretToken({ namespace, name, uid, secret: secret.metadata.name });
  const data = {
    ...secret.data,
    ...(authority === "" ? {} : { "ca.crt": base64(authority) }),
    namespace: secret.data?.["namespace"] || base64(namespace),
    token: secret.data?.["token"] || base64(signedToken(claims, hashKey(key))),
  };
  if (deepEqual(data, secret.data)) return DONE;
  turn.note(note.filled);
  const annotations = { ...secret.metadata.annotations, [ACCOUNT_UID_ANNOTATION]: uid };
  const filled: Secret = { ...withMeta(secret, { annotations }), data };
  return { kind: "call", request: updateRequest(filled), task: null };
}
