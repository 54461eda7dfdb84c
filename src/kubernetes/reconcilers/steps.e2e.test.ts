import { describe, expect, test } from "vitest";
import { runScenario } from "../../engine/harness/run/run.ts";
import { sampleArbitrary } from "../../engine/harness/suite/fast-check.ts";
import { clearAllCaches } from "../../engine/simulator/lru-cache.ts";
import { always } from "../../index.ts";
import { outsidePromiseJobs } from "../../runner/scenarios/outside-promises.ts";
import { ApiServer } from "./api-server.ts";
import { fairSteps } from "./fair-run.ts";
import { generate as planOf } from "./generate.ts";
import { Memory } from "./memory.ts";
import { setupOf } from "./setup.ts";
import { rememberedSteps } from "./steps.ts";
import { surveyOf } from "./survey.ts";
import { childOf, findViolation, LAMPS, lamp, lamps, play, search } from "./testdata/harness.ts";
import type { Reconciled, Reconciler } from "./types.ts";
import { World } from "./world.ts";

type Suite = ReturnType<typeof lamps>;

const map = (name: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } });

function generate(suite: Suite, run: number) {
  return sampleArbitrary(suite.arbitrary(suite.profiles["quick"]!, undefined, { seed: 1, run }), 1, run);
}

/** Runs three pods that need the ConfigMap `keys`. */
const deploys: Reconciler = {
  for: LAMPS,
  owns: ["deployments"],
  async reconcile(client, key) {
    const own = await client.get(LAMPS, key);
    if (own === undefined) return;
    const labels = { app: "a" };
    const containers = [{ name: "main", image: "a", envFrom: [{ configMapRef: { name: "keys" } }] }];
    const template = { metadata: { labels }, spec: { containers } };
    const spec = { replicas: 3, selector: { matchLabels: labels }, template };
    await client.apply({ apiVersion: "apps/v1", kind: "Deployment", metadata: childOf(own), spec }, { force: true });
  },
};

describe("the memory", () => {
  test("changes no run, however much it forgets", async () => {
    const limits = [{ type: "Container", default: { cpu: "100m" } }];
    const range = { apiVersion: "v1", kind: "LimitRange", metadata: { name: "limits" }, spec: { limits } };
    // Only the kubelet reads the first of these objects, and only admission the second.
    const simulation: Parameters<typeof setupOf>[0] = {
      reconcilers: { lamp: deploys },
      samples: [lamp],
      edits: {
        "adds keys": (client) => client.create(map("keys")),
        "adds limits": (client) => client.create(range),
      },
      desired: () => true,
    };
    const runsWith = (memory: Memory) => {
      const steps = rememberedSteps(new World(setupOf(simulation, new ApiServer(memory))));
      const survey = surveyOf(steps);
      return Array.from({ length: 25 }, (_, seed) => {
        const { moves, podsTogether } = planOf(steps, survey, seed);
        let { state } = steps.start(podsTogether);
        for (const move of moves) {
          const next = move.kind === "edit" ? steps.disturb(state, move) : "";
          if (typeof next !== "string") state = next.state;
        }
        for (const { transition } of fairSteps(steps, state, true)) state = transition.state;
        return JSON.stringify([moves, state]);
      });
    };
    await outsidePromiseJobs(lamps(deploys), () => {
      const expected = runsWith(new Memory(0));
      expect(runsWith(new Memory())).toEqual(expected);
      expect(runsWith(new Memory(300_000))).toEqual(expected);
    });
  });

  test("does not outlast a campaign, because a test may mock a module before the next one", async () => {
    let isBroken = false;
    const suite = lamps({ reconcile: async () => void (isBroken && JSON.parse("")) });
    await outsidePromiseJobs(suite, () => {
      const scenario = generate(suite, 0);
      expect(runScenario(suite, scenario).verdict.kind).toBe("holds");
      isBroken = true;
      expect(runScenario(suite, scenario).verdict.kind).toBe("violated");
      expect(runScenario(suite, generate(suite, 0)).verdict.kind).toBe("violated");
    });
  });
});

describe("the pods of a workload", () => {
  const properties = [
    always<Reconciled>("all or none", (cluster) => cluster.get("deployments", "desk")?.status?.readyReplicas !== 1),
  ];
  const suite = lamps(deploys, { objects: [map("keys")], properties, bounds: { edits: 0, faults: 0 } });

  test("start one at a time in a scenario without the setting, in a search and in some runs", async () => {
    expect(await play(suite)).not.toBeNull();
    expect(await search(suite)).toBe("violated");
    expect(await findViolation(suite, 30)).not.toBeNull();
  });

  test("start together in most runs", async () => {
    await outsidePromiseJobs(suite, () => {
      const scenarios = Array.from({ length: 30 }, (_, run) => generate(suite, run));
      const together = scenarios.filter(({ system }) => system.podsTogether);
      expect(together.length).toBeGreaterThan(15);
      expect(runScenario(suite, { ...together[0]!, workload: [] }).verdict.kind).toBe("holds");
    });
  });
});

describe("a reconcile", () => {
  test("that keeps a lock in a module while it waits is refused", async () => {
    let isBusy = false;
    const suite = lamps({
      async reconcile(client) {
        await client.apply(map("a"));
        if (isBusy) return;
        isBusy = true;
        await client.apply(map("b"));
        isBusy = false;
      },
    });
    await expect(play(suite)).rejects.toThrow(/keeps data in a module/);
  });

  // This test comes last, because clearing the caches has an effect for the rest of the thread.
  test("is not called again for each request or for a generated run, unless its calls are observed", async () => {
    let calls = 0;
    const reconcile: Reconciler["reconcile"] = async (client) => {
      calls++;
      for (let i = 0; i < 50; i++) await client.apply(map(`m${i}`));
    };
    const suite = lamps({ reconcile }, { skip: ["restart-changes-nothing", "same-final-objects"] });
    const callsOf = (scenario: ReturnType<typeof generate>) => {
      calls = 0;
      runScenario(suite, { ...scenario, workload: [] });
      return calls;
    };
    await outsidePromiseJobs(suite, () => {
      const scenario = generate(suite, 1);
      expect([callsOf(scenario), callsOf(scenario)]).toEqual([0, 2]);
      clearAllCaches();
      expect(callsOf(generate(suite, 1))).toBe(52);
    });
  });
});
