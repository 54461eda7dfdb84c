import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { suitesOptions } from "../failure-files.ts";
import { planCampaign, type RunOptions } from "../run.ts";
import { realModules, realOptionsOf } from "./real-components.ts";
import { realOptionsFor } from "./scenarios.ts";

test("the options of real components come back from their module, and are printed as flags", () => {
  const options = { real: true, kubernetes: "../my k8s&co", compare: true };
  const modules = realModules(options, ["control-plane"]);
  expect(modules.map(realOptionsOf)).toEqual([{ ...options, suite: "control-plane" }]);
  expect(suitesOptions(modules)).toBe(" --real --kubernetes '../my k8s&co' --compare");
  expect(realOptionsOf("seatrial:really.ts")).toBeNull();
});

test("files ask for the pinned release and for a comparison, but not for a checkout", () => {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-real-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [model, compared, checkout] = [{}, { real: true, compare: true }, { real: true, kubernetes: "k8s" }].map(
    (options, i) => {
      const suite = "control-plane";
      writeFileSync(join(folder, `${i}.json`), JSON.stringify({ suite, modules: realModules(options, [suite]) }));
      return join(folder, `${i}.json`);
    },
  ) as [string, string, string];
  expect(realOptionsFor([model], {})).toEqual({});
  expect(realOptionsFor([compared], {})).toEqual({ real: true, compare: true });
  expect(realOptionsFor([compared], { real: true, kubernetes: "k8s" })).toMatchObject({
    kubernetes: "k8s",
    compare: true,
  });
  expect(() => realOptionsFor([checkout], {})).toThrow("add --kubernetes DIR");
  expect(() => realOptionsFor([model, compared], {})).toThrow("0.json is for the models");
});

test("other suites and a queue are refused before anything is built", async () => {
  const plan = (suites: string[], options: Partial<RunOptions>) => planCampaign(suites, 1, options as RunOptions);
  await expect(plan(["raft"], { real: true })).rejects.toThrow("only to control-plane and scheduler, not to raft");
  await expect(plan(["scheduler"], { real: true, compare: true })).rejects.toThrow("--compare: applies only");
  await expect(plan([], { real: true, queue: "redis://localhost" })).rejects.toThrow("cannot run real");
});
