import { expect, test } from "vitest";
import { customResources, parseApiRequest } from "../index.ts";

// biome-ignore lint/suspicious/noExplicitAny: documents are looked at as they come
type Loose = any;

const size = { type: "integer", minimum: 1 };
const custom = customResources([
  {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "widgets.example.com", uid: "u", resourceVersion: "7" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: "widgets", kind: "Widget", shortNames: ["wd"] },
      versions: [
        { name: "v1beta1", served: true, storage: false },
        {
          name: "v1",
          served: true,
          storage: true,
          subresources: { status: {} },
          schema: {
            openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties: { size } } } },
          },
        },
        { name: "v2", served: false, storage: false },
      ],
    },
  } as Loose,
]);

const AGGREGATED = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json";

function get(url: string, accept = "application/json"): Loose {
  const asked = parseApiRequest({ method: "GET", url, headers: { accept }, body: "" }, custom);
  if (asked.kind !== "answered") throw new Error(`${url} is no document`);
  return asked.response.status === 200 ? JSON.parse(asked.response.body) : asked.response.status;
}

test("aggregated discovery has all groups, and the preferred version first", () => {
  const { items } = get("/apis", AGGREGATED);
  const versionsOf = (name: string) =>
    items.find(({ metadata }: Loose) => metadata.name === name).versions.map(({ version }: Loose) => version);
  expect([versionsOf("autoscaling"), versionsOf("example.com")]).toEqual([
    ["v2", "v1"],
    ["v1", "v1beta1"],
  ]);
  const [core] = get("/api", AGGREGATED).items;
  const pods = core.versions[0].resources.find(({ resource }: Loose) => resource === "pods");
  expect(pods).toMatchObject({ shortNames: ["po"], categories: ["all"], scope: "Namespaced", singularResource: "pod" });
  expect(pods.subresources).toContainEqual({
    subresource: "eviction",
    responseKind: { group: "policy", version: "v1", kind: "Eviction" },
    verbs: ["create"],
  });
});

test("the plain form says the same", () => {
  expect(get("/apis").groups.find(({ name }: Loose) => name === "autoscaling").preferredVersion.version).toBe("v2");
  const { resources } = get("/apis/example.com/v1");
  expect(resources.map(({ name }: Loose) => name)).toEqual(["widgets", "widgets/status"]);
  expect(get("/apis/example.com/v2")).toBe(404);
  expect(get("/apis/apps/v1").resources).toContainEqual({
    name: "deployments/scale",
    singularName: "",
    namespaced: true,
    group: "autoscaling",
    version: "v1",
    kind: "Scale",
    verbs: ["get", "patch", "update"],
  });
});

test("each version has an OpenAPI document in which all references are found", () => {
  const { paths } = get("/openapi/v3");
  expect(paths["apis/example.com/v1"].serverRelativeURL).toBe("/openapi/v3/apis/example.com/v1?hash=u%2F7");
  for (const { serverRelativeURL } of Object.values<Loose>(paths)) {
    const document = get(serverRelativeURL);
    const names = JSON.stringify(document).matchAll(/"\$ref":"#\/components\/schemas\/([^"]+)"/g);
    for (const [, name] of names) expect(document.components.schemas[name!], name).toBeDefined();
  }
  const { components } = get("/openapi/v3/apis/example.com/v1");
  const widget = components.schemas["com.example.v1.Widget"];
  expect(widget.properties.spec.properties.size).toEqual(size);
  expect(widget.properties.metadata.allOf).toEqual([{ $ref: expect.stringMatching(/v1\.ObjectMeta$/) }]);
});

test("OpenAPI has what strategic merge patches and kubectl explain need", () => {
  const { components, paths } = get("/openapi/v3/apis/apps/v1");
  const { volumes, containers } = components.schemas["io.k8s.api.core.v1.PodSpec"].properties;
  expect(volumes).toMatchObject({
    "x-kubernetes-patch-strategy": "merge,retainKeys",
    "x-kubernetes-patch-merge-key": "name",
    "x-kubernetes-list-map-keys": ["name"],
  });
  expect(containers.items.$ref).toMatch(/Container$/);
  const { patch } = paths["/apis/apps/v1/namespaces/{namespace}/deployments/{name}"];
  expect(patch["x-kubernetes-group-version-kind"]).toEqual({ group: "apps", version: "v1", kind: "Deployment" });
  expect(patch.parameters.map(({ name }: Loose) => name)).toContain("fieldValidation");
});
