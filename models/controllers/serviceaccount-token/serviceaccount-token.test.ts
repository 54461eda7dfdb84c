import { expect, test } from "vitest";
import type { ConfigMap, KubeObject } from "../../machinery/kinds/index.ts";
import { ACCOUNT_NAME_ANNOTATION, TOKEN_SECRET_TYPE } from "../../machinery/well-known.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { serviceAccountTokens } from "./index.ts";

const ACCOUNT = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "robot", namespace: "a" } };

function secret(name: string, account: string, type = TOKEN_SECRET_TYPE): KubeObject {
  const metadata = { name, namespace: "a", annotations: { [ACCOUNT_NAME_ANNOTATION]: account } };
  return { apiVersion: "v1", kind: "Secret", metadata, type } as KubeObject;
}

test("the Secret of an account gets a token, and goes with the account; other Secrets are left alone", () => {
  const d = new ControllerHarness(serviceAccountTokens, { authority: "PEM", key: "k" });
  const settled = () => {
    d.deliver();
    d.settle();
    const secrets = d.api.list("secrets") as readonly ConfigMap[];
    return secrets.map(({ metadata, data = {} }) => [metadata.name, ...Object.keys(data)].join(" "));
  };
  for (const object of [ACCOUNT, secret("own", "robot"), secret("lost", "nobody"), secret("plain", "nobody", "Opaque")])
    d.api.put(object);
  expect(settled()).toEqual(["own ca.crt namespace token", "plain"]);
  d.api.remove("serviceaccounts", "a/robot");
  d.api.put(ACCOUNT);
  expect(settled()).toEqual(["plain"]);
});
