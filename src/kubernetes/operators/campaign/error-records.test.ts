import { expect, test } from "vitest";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { differenceInObjects, type Outcome } from "./comparison.ts";
import { FaultErrors, withoutErrorRecords } from "./error-records.ts";
import { INJECTED_ERRORS } from "./faults.ts";
import { contentOf } from "./objects.ts";

const ERROR = `Internal error occurred: ${INJECTED_ERRORS.failedWrite}`;

function outcomeWith(status: object): Outcome {
  const content = contentOf("lamps.example.com", { metadata: { name: "a" }, status } as unknown as KubeObject);
  const objects = new Map([["lamps.example.com default/a", [content]]]);
  return { objects, created: new Map(), deleted: new Map(), recentlyDeleted: new Set() };
}

test.each([
  [true, { last: { message: ERROR, count: 1 } }, {}],
  [true, { history: [{ event: ERROR }, { event: "on" }] }, { history: [{ event: "on" }] }],
  [true, { log: [ERROR, "on"] }, { log: ["on"] }],
  [true, { parts: [{ name: "bulb", error: ERROR }] }, { parts: [{ name: "bulb" }] }],
  [false, { error: "the bulb is missing" }, {}],
  [false, { error: `Timeout: ${INJECTED_ERRORS.lostAnswer}` }, {}],
  [false, { error: ERROR, phase: "Failed" }, {}],
  [false, { error: ERROR, broken: 1 }, {}],
  [false, { history: [{ event: ERROR }] }, { history: [{ event: "on" }] }],
  [false, { history: [{ event: ERROR }, { event: "off" }] }, { history: [{ event: "on" }] }],
  [false, { log: [ERROR] }, { log: ["on"] }],
])("after a failed write, it is %s that %j only adds a record to %j", (isAccepted, found, expected) => {
  const references = [outcomeWith(expected)];
  const rest = withoutErrorRecords(outcomeWith(found), references, [INJECTED_ERRORS.failedWrite]);
  expect(differenceInObjects(rest, references) === null).toBe(isAccepted);
});

test("an error counts only if the operator has received it, and only during the faults", () => {
  const errors = new FaultErrors();
  errors.onData(`HTTP/1.1 200 \r\n\r\n${ERROR}`, 1);
  expect(errors.endedBy(5)).toEqual([]);
  errors.onData(`HTTP/1.1 500 \r\n\r\n${ERROR}`, 2);
  expect(errors.endedBy(5)).toEqual([INJECTED_ERRORS.failedWrite]);
  errors.onData(`HTTP/1.1 500 \r\n\r\n${ERROR}`, 6);
  expect(errors.endedBy(5)).toEqual([]);
});
