import { expect, test } from "vitest";
import { jsonResponse } from "./http.ts";
import { fromProtobuf } from "./protobuf.ts";
import { toProtobuf, toProtobufFrame } from "./protobuf-encoding.ts";

const bytesOf = (text: string) => Buffer.from(text, "latin1");

const schema = {
  type: "object",
  properties: {
    list: { type: "array", items: { type: "number", minimum: 0, multipleOf: 0.5, enum: [0, 1.5] }, default: [] },
    map: { type: "object", additionalProperties: { type: "string", description: "größe 😀" } },
    closed: { type: "object", additionalProperties: false },
    open: { type: "object", additionalProperties: true, "x-kubernetes-validations": [{ rule: "true" }] },
  },
};

test.each([
  {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "a", creationTimestamp: "2026-03-01T10:00:00Z" },
    spec: {
      versions: [{ name: "v1", served: false, schema: { openAPIV3Schema: schema }, subresources: { status: {} } }],
    },
  },
  {
    apiVersion: "v1",
    kind: "Pod",
    spec: {
      priority: -5,
      volumes: [{ name: "v", emptyDir: { sizeLimit: "1Gi" } }],
      containers: [
        {
          name: "c",
          args: ["", "b"],
          livenessProbe: { httpGet: { port: "web" } },
          startupProbe: { tcpSocket: { port: 300 } },
        },
      ],
    },
  },
  { apiVersion: "v1", kind: "Secret", data: { a: "/wA=", b: "" } },
  { apiVersion: "coordination.k8s.io/v1", kind: "Lease", spec: { renewTime: "2026-03-01T10:00:00.000007Z" } },
])("a $kind is read as it was written", (object) => {
  expect(fromProtobuf(bytesOf(toProtobuf(object)))).toEqual(object);
});

test("the content of a revision has Go's escapes in both encodings, because clients compare its bytes", () => {
  const revision = { apiVersion: "apps/v1", kind: "ControllerRevision", data: { command: "a && b <c >d" } };
  const list = { apiVersion: "apps/v1", kind: "ControllerRevisionList", items: [revision] };
  for (const content of [revision, list])
    for (const body of [toProtobuf(content), jsonResponse(200, content).body])
      expect(body).toContain(String.raw`{"command":"a \u0026\u0026 b \u003cc \u003ed"}`);
});

test("an event of a watch follows its length", () => {
  const frame = bytesOf(
    toProtobufFrame("ADDED", { apiVersion: "v1", kind: "ConfigMap", data: { a: "b".repeat(300) } }),
  );
  expect(frame.readUInt32BE(0)).toBe(frame.length - 4);
  expect(fromProtobuf(frame.subarray(frame.indexOf("k8s\0")))).toMatchObject({ kind: "ConfigMap" });
});
