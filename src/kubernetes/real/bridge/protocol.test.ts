import { expect, test } from "vitest";
import type { Loose } from "../../../../properties/cluster/testing.ts";
import { eventMessage, fixesMessage, parseReport } from "./protocol.ts";

const revision = (container: object) => ({
  apiVersion: "apps/v1",
  kind: "ControllerRevision",
  metadata: { name: "web-1" },
  data: {
    spec: { template: { spec: { containers: [container] }, metadata: { labels: { app: "wéb" } }, $patch: "replace" } },
  },
  revision: 1,
});

test("the data of a revision has the bytes in Go that a controller computes, and the models' form outside", () => {
  const own = revision({ name: "main", args: ["<"], resources: {} });
  const [, , body] = eventMessage({ type: "added", resource: "controllerrevisions", object: own } as Loose)
    .trimEnd()
    .split("\t");
  expect(Buffer.from(body!, "latin1").toString()).toContain(
    '"data":{"spec":{"template":{"$patch":"replace","metadata":{"labels":{"app":"wéb"}},"spec":{"containers":[{"args":["\\u003c"],"name":"main","resources":{}}]}}}}',
  );
  const url = "/apis/apps/v1/namespaces/default/controllerrevisions";
  const { call }: Loose = parseReport(
    ["request", "daemonset", "default/web", "1", "POST", url, "application/json", body].join("\t"),
  );
  expect(call.request.object.data).toEqual(own.data);
});

test("a request that the simulated API lacks is an error of seatrial", () => {
  const line = ["request", "job", "default/a", "1", "GET", "/apis/batch/v9/things", "", ""].join("\t");
  expect(() => parseReport(line)).toThrow(
    "the request GET /apis/batch/v9/things of a real component cannot be simulated",
  );
});

test("a request may name a custom resource that has no definition", () => {
  const url = "/apis/example.com/v1/namespaces/default/parts/one";
  expect(parseReport(["request", "garbage-collector", "a", "1", "GET", url, "", ""].join("\t"))).toMatchObject({
    call: { request: { verb: "get", resource: "parts.example.com", namespace: "default", name: "one" } },
  });
});

test("the message about fixes has one length, whichever apply", () => {
  expect(fixesMessage(["a", "b"], ["b"])).toBe("fixes\t-a,+b,\n");
});
