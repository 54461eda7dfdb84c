import { expect, test } from "vitest";
import type { ApiRequest } from "../../../../models/machinery/api.ts";
import {
  createRequest,
  deleteRequest,
  getRequest,
  patchRequest,
  updateRequest,
} from "../../../../models/machinery/client/requests.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { asStored } from "./stub-api.ts";
import { stubApiWithEvents } from "./stub-api-with-events.ts";

const POD = asStored({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "a" },
  spec: { containers: [] },
} as KubeObject);
const LABEL = patchRequest("pods", "default", "a", { metadata: { labels: { app: "web" } } }, { type: "strategic" });

/** Returns a function that sends a request to a stub with one watched pod, and returns the stub's messages. */
function client() {
  const machine = stubApiWithEvents([POD]);
  let state = { stub: { version: 1, changed: {}, watches: {} } } as never;
  const send = (message: object) => {
    const step = machine.step(state, { kind: "receive", from: "client", message } as never);
    state = step.state as never;
    return step.effects.map((effect) => (effect.kind === "send" ? effect.message : effect));
  };
  send({ kind: "apiWatch", watchId: "w", request: { resource: "pods" } });
  return (request: ApiRequest) => send({ kind: "apiCall", id: "client/1", request });
}

test("status updates and patches are reported in order, and later reads show them", () => {
  const call = client();
  const running = { ...POD, status: { phase: "Running" } };
  expect(call(updateRequest(running, "status"))).toMatchObject([{ sequence: 0 }, { kind: "apiAnswer" }]);
  const object = { metadata: { resourceVersion: "3", labels: { app: "web" } }, status: running.status };
  expect(call(LABEL)).toMatchObject([
    { sequence: 1, events: [{ type: "MODIFIED", object }] },
    { response: { object } },
  ]);
  expect(call(getRequest("pods", "default", "a"))).toMatchObject([{ response: { object } }]);
});

test.each([deleteRequest("pods", "default", "a"), updateRequest(POD)])("nothing is reported after $verb", (request) => {
  const call = client();
  expect([...call(request), ...call(LABEL)]).toMatchObject([{ kind: "apiAnswer" }, { kind: "apiAnswer" }]);
});

test("an outdated update and a taken name are refused", () => {
  const call = client();
  call(LABEL);
  expect(call(updateRequest(POD, "status"))).toMatchObject([{ response: { status: { reason: "Conflict" } } }]);
  expect(call(createRequest(POD))).toMatchObject([{ response: { status: { reason: "AlreadyExists" } } }]);
});
