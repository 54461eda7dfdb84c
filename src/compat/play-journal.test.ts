import { expect, test } from "vitest";
import { repairText, ScenarioRecorder } from "./play-journal.ts";

test("the old recorder turns incidents and operations into a scenario", () => {
  const recorder = new ScenarioRecorder({ seed: 1, system: {} });
  const power = { kind: "power", host: "a" } as const;
  const network = { kind: "network", host: "b" } as const;
  recorder.addIncident(power, 10, () => {});
  recorder.addIncident(network, 20, () => {});
  recorder.addOperation({ kind: "cordon", node: "a", atMs: 25, session: 0 });
  recorder.endIncident(power, 30);
  expect([[...recorder.lost], recorder.find(power), recorder.nextIndex]).toEqual([["b"], null, 1]);
  expect(recorder.scenarioAt(40).faults).toMatchObject([
    { kind: "crash", target: "a", atMs: 10, downMs: 20 },
    { kind: "partition", side: ["b"], atMs: 20, durationMs: 21 },
  ]);
  expect(repairText(power)).toBe("a has power again");
});
