import type { KubeObject, StringMap } from "../../../models/machinery/kinds/index.ts";
import { isNotFound } from "../../../models/machinery/status.ts";
import {
  ACCOUNT_NAME_ANNOTATION,
  ACCOUNT_UID_ANNOTATION,
  TOKEN_SECRET_TYPE,
} from "../../../models/machinery/well-known.ts";
import { keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isDeleting, joinKey, keyOf, versionOf } from "../../cluster/objects.ts";
import { eachSession } from "../../controllers/leaders.ts";
import { expectInTime } from "../lifecycle/expected-actions.ts";

const CONTROLLER = "serviceaccount-token";
const ACCOUNTS = "serviceaccounts";
/**
 * The interval at which the token controller checks again while its cache lacks a service account that the API server
 * has.
 */
const RECHECK_US = 1_000_000;

interface Secret extends KubeObject {
  readonly type?: string;
  readonly data?: StringMap;
}

export const tokensFollowAccounts: ClusterProperty = {
  id: "workloads/security/tokens-follow-accounts",
  kind: "always",
  components: ["serviceaccount-token"],
  summary: "The token Secret of a service account gets a token, and is deleted exactly if that account is gone.",
  source: "kubernetes reference, Managing Service Accounts: Token controller",
  monitor: eachSession((session) => {
    session.checkRequests(CONTROLLER, (request, sync) => {
      const secret = request.verb === "delete" ? sync.view.get<Secret>("secrets", keyOfRequest(request)) : undefined;
      if (secret === undefined) return null;
      const key = accountKeyOf(secret);
      const told = sync.told(ACCOUNTS, key);
      const isGone = told === undefined ? isNotFound(sync.answerTo("get", ACCOUNTS, key)) : !belongsTo(secret, told);
      return isGone ? null : `deletes Secret ${keyOf(secret)} without being told that its account is gone`;
    });
    expectInTime(session, CONTROLLER, ["secrets", ACCOUNTS], function* () {
      for (const secret of session.view.all<Secret>("secrets")) {
        if (secret.type !== TOKEN_SECRET_TYPE || isDeleting(secret)) continue;
        const account = session.view.get(ACCOUNTS, accountKeyOf(secret));
        const action = { version: versionOf(secret), withinUs: RECHECK_US };
        if (account === undefined || !belongsTo(secret, account))
          yield { ...action, what: `deleted Secret ${keyOf(secret)}, whose account is gone` };
        else if (!secret.data?.["token"]) yield { ...action, what: `put a token into Secret ${keyOf(secret)}` };
      }
    });
  }),
};

function accountKeyOf({ metadata }: Secret): string {
  return joinKey(metadata.namespace, metadata.annotations?.[ACCOUNT_NAME_ANNOTATION] ?? "");
}

function belongsTo({ metadata }: Secret, account: KubeObject): boolean {
  const uid = metadata.annotations?.[ACCOUNT_UID_ANNOTATION];
  return uid === undefined || uid === account.metadata.uid;
}
