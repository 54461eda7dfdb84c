import * as check from "../../kubernetes/check/command/check.ts";
import * as experiments from "../../kubernetes/check/command/experiments.ts";
import { upgradeSteadyState, type WithReleasedSteadyState } from "./outages.ts";
import { upgradeArgument } from "./upgrade.ts";

type FixInput = Parameters<typeof check.findAndWriteFix>[0];

function upgradeFixInput(input: WithReleasedSteadyState<FixInput>): FixInput {
  return { ...input, calm: upgradeSteadyState(input.calm) };
}

export const findAndWriteFix = upgradeArgument(check.findAndWriteFix, 0, upgradeFixInput);
export const runExperiments = upgradeArgument(experiments.runExperiments, 0, upgradeSteadyState);
