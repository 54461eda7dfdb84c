import { expect, test } from "vitest";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { probeAnswersAreTrue } from "./probe-answers-are-true.ts";
import { containerOf } from "./testing.ts";

const behaviours = [{ image: "*:slow", startsAfterUs: 2, readyAfterUs: 4, hangsAfterUs: 9 }];

function isAccepted(probe: string, now: number, success: boolean, more: Loose): boolean {
  const container = containerOf("web", { image: "web:slow", startedNow: 0, ...more });
  const message = { kind: "criCall", id: "1", request: { kind: "probe", probe, containerId: container.id } };
  return (
    new ClusterHarness(probeAnswersAreTrue)
      .step("runtime-1", { containers: [container], config: { behaviours } }, {
        kind: "receive",
        now,
        message,
      } as Loose)
      .send("runtime-1", "kubelet-1", { kind: "criAnswer", id: "1", result: { kind: "probed", success } } as Loose)
      .violated === null
  );
}

test.each([
  ["liveness", 1, {}, [false]],
  ["liveness", 2, {}, [true]],
  ["readiness", 3, {}, [false]],
  ["readiness", 4, {}, [true]],
  ["readiness", 5, { probesFail: [{ fromUs: 5, toUs: 6 }] }, [false]],
  ["readiness", 5, { state: "exited" }, [false]],
  ["liveness", 9, {}, []],
  ["readiness", 0, { image: "web:v1" }, [true]],
])("a %s probe at the age %i of %j may have the answers %j", (probe, now, more, answers) => {
  expect([true, false].filter((success) => isAccepted(probe, now, success, more))).toEqual(answers);
});
