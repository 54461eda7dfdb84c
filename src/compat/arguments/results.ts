import type { CampaignResult, SuiteResult } from "../../engine/harness/results/result.ts";
import * as shards from "../../engine/harness/verdict/shards.ts";
import * as coverage from "../../engine/reporters/coverage.ts";
import * as reporters from "../../engine/reporters/index.ts";
import * as junit from "../../engine/reporters/junit.ts";
import * as markdown from "../../engine/reporters/markdown.ts";
import * as text from "../../engine/reporters/text.ts";
import { type Released, upgradeArgument, type WithFields, withDefaults } from "./upgrade.ts";

type ReleasedSuites = readonly Released<SuiteResult, "exemptObjects">[];
type ReleasedResult = WithFields<CampaignResult, { readonly suites: ReleasedSuites }>;

const upgradeSuite = withDefaults<SuiteResult, "exemptObjects">({ exemptObjects: {} });
const upgradeSuites = (suites: ReleasedSuites) => suites.map(upgradeSuite);
const upgradeResult = (result: ReleasedResult): CampaignResult => ({ ...result, suites: upgradeSuites(result.suites) });
const upgradeResults = (results: readonly ReleasedResult[]) => results.map(upgradeResult);

export const mergeShards = upgradeArgument(shards.mergeShards, 0, upgradeResults);
export const totalsOf = upgradeArgument(shards.totalsOf, 0, upgradeSuites);
export const renderCoverage = upgradeArgument(coverage.renderCoverage, 0, upgradeResult);
export const renderJson = upgradeArgument(reporters.renderJson, 0, upgradeResult);
export const renderJunit = upgradeArgument(junit.renderJunit, 0, upgradeResult);
export const renderMarkdown = upgradeArgument(markdown.renderMarkdown, 0, upgradeResult);
export const renderText = upgradeArgument(text.renderText, 0, upgradeResult);
export const REPORTERS = reporters.REPORTERS.map((reporter) => ({
  ...reporter,
  render: upgradeArgument(reporter.render, 0, upgradeResult),
}));
