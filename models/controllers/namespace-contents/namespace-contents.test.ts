import { expect, test } from "vitest";
import type { ConfigMap, KubeObject } from "../../machinery/kinds/index.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { rootCaPublisher, serviceAccounts } from "./index.ts";

const namespace = (name: string, metadata = {}): KubeObject => ({
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name, ...metadata },
});

test("every namespace gets its default service account, also again, but not while it is being deleted", () => {
  const d = new ControllerHarness(serviceAccounts);
  d.api.put(namespace("a"));
  d.api.put(namespace("b", { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: ["x/y"] }));
  const accounts = () => d.api.list("serviceaccounts").map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  d.deliver();
  d.settle();
  expect(accounts()).toEqual(["a/default"]);
  d.api.remove("serviceaccounts", "a/default");
  d.deliver();
  d.settle();
  expect(accounts()).toEqual(["a/default"]);
});

test("the authority of the API is in every namespace, whatever others write there", () => {
  const d = new ControllerHarness(rootCaPublisher, { authority: "PEM" });
  d.api.put(namespace("a"));
  const published = () => d.api.list("configmaps") as readonly ConfigMap[];
  d.deliver();
  d.settle();
  expect(published()).toMatchObject([{ metadata: { name: "kube-root-ca.crt" }, data: { "ca.crt": "PEM" } }]);
  d.api.put({ ...published()[0]!, data: { "ca.crt": "other" } } as KubeObject);
  d.deliver();
  d.settle();
  expect(published()[0]!.data).toEqual({ "ca.crt": "PEM" });
});
