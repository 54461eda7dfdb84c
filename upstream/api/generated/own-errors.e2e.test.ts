import { expect, test } from "vitest";
import { BUILT_IN_RESOURCES } from "../../../src/kubernetes/cluster/http/index.ts";
import { SecuredApi } from "../../../src/kubernetes/cluster/http/testing.ts";
import { SETUP } from "./cases.ts";
import { EXAMPLES, type Loose, named } from "./examples.ts";

const as = (kind: string) => `application/json;as=${kind};v=v1;g=meta.k8s.io`;
const FORMS = [
  "application/json",
  "application/yaml",
  "application/vnd.kubernetes.protobuf",
  as("Table"),
  as("PartialObjectMetadata"),
  as("PartialObjectMetadataList"),
  "application/vnd.kubernetes.protobuf;as=PartialObjectMetadata;v=v1;g=meta.k8s.io",
];
const WRITES = ["POST", "PUT", "merge", "strategic", "json", "apply"];

function oddBodies(object: Loose): readonly unknown[] {
  const { apiVersion, kind, metadata } = object;
  const head = { apiVersion, kind, metadata };
  const fields = Object.keys(object).filter((name) => !(name in head));
  const all = (value: unknown) => ({
    ...head,
    ...Object.fromEntries([...fields, "status"].map((name) => [name, value])),
  });
  const operations = ["", "/metadata", "/metadata/name", "/kind", ...fields.map((name) => `/${name}`)].flatMap(
    (path) => [[{ op: "remove", path }], ...[null, 1, []].map((value) => [{ op: "replace", path, value }])],
  );
  return [
    "",
    "{",
    "null",
    "1",
    "[]",
    "[null]",
    "{}",
    head,
    ...[null, {}, [], [null], [{}], "a"].map(all),
    ...[null, "a", { name: 1 }, { ...metadata, labels: [], ownerReferences: [null], managedFields: [{}, null] }].map(
      (odd) => ({ ...object, metadata: odd }),
    ),
    ...operations,
  ];
}

/** The answers of 500 that kube-apiserver gives too. */
const AS_UPSTREAM = /^(failed to create typed patch object|failed to convert new object|target\.name: Required value)/;

const CUSTOM = [
  { kind: "Widget", plural: "widgets", namespaced: true, subresources: [{ name: "status" }, { name: "scale" }] },
  { kind: "Gadget", plural: "gadgets", namespaced: false, subresources: [] },
].map((one) => ({ ...one, apiVersion: "test.example.com/v1" }));

test.each([...BUILT_IN_RESOURCES, ...CUSTOM])(
  "no request about $apiVersion $plural makes the server fail",
  (resource) => {
    const { apiVersion, kind, plural, namespaced, subresources } = resource;
    const api = new SecuredApi({ disableAdmissionPlugins: ["ServiceAccount"] });
    for (const { path, body } of apiVersion.startsWith("test.") ? SETUP : []) api.ask("POST", path, body);
    const failures = new Map<string, string>();
    const ask = (method: string, url: string, body: unknown, accept: string) => {
      const request = `${method} ${url} ${accept} ${JSON.stringify(body)}`;
      try {
        const answer = api.ask(method, method === "apply" ? `${url}?fieldManager=a` : url, body, { accept });
        if (answer.code === 500 && !AS_UPSTREAM.test(answer.body.message)) failures.set(answer.body.message, request);
      } catch (error) {
        failures.set(
          String((error as Error).stack)
            .split("\n", 3)
            .join(),
          request,
        );
      }
    };
    const example = EXAMPLES.find((one) => one.apiVersion === apiVersion && one.kind === kind) ?? { apiVersion, kind };
    const object = named(example, "a");
    const all = `${apiVersion === "v1" ? "/api" : "/apis"}/${apiVersion}${namespaced ? "/namespaces/default" : ""}/${plural}`;
    const own = `${all}/${object.metadata.name ?? "a"}`;
    const urls = [all, own, ...subresources.map(({ name }) => `${own}/${name}`)];
    for (const form of FORMS)
      for (const method of [...WRITES, "GET", "HEAD", "OPTIONS", "DELETE"])
        for (const url of urls.toReversed()) {
          if (method === "POST" && url === urls.at(-1)) ask("POST", all, object, form);
          ask(method, url, method === "json" ? [] : WRITES.includes(method) ? object : undefined, form);
        }
    for (const [i, body] of oddBodies(object).entries()) {
      ask("POST", all, object, FORMS[0]!);
      for (const url of urls)
        for (const method of Array.isArray(body) ? ["json"] : url === all ? ["POST"] : WRITES)
          ask(method, url, body, FORMS[i % FORMS.length]!);
      // What has been stored must be fit for protobuf and for a table.
      for (const form of FORMS.slice(2, 4)) ask("GET", all, undefined, form);
      ask("DELETE", own, body, FORMS[0]!);
    }
    expect([...failures]).toEqual([]);
  },
);
