import { resolve } from "node:path";
import type { HistoriesResult } from "../../engine/harness/results/histories.ts";
import { isProgramConfig } from "../../engine/harness/suite/sandbox.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import { hasUnknownSecrets, hideSecrets, scenarioRedactor } from "../../engine/harness/suite/secrets.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import type { Redactor } from "../../engine/narration/redactor.ts";
import { escapeXml } from "../../engine/reporters/junit.ts";
import type { PatchedBug } from "../bugs/catalogue.ts";
import { DEFAULT_TABS, loadBuiltInSecrets, locateBuiltIn, SUITE_DEFAULTS } from "../loader/built-in.ts";
import { withReferences } from "../scenarios/secret-references.ts";
import { type Location, placesIn } from "../web/code/sources.ts";
import { describeProperties, type PageData } from "../web/data.ts";
import type { PackedRecording } from "../web/packing.ts";
import { bundleViewer, PAGE_DATA, renderDocument, specifierOf } from "./document.ts";
import { bundleUserModules, filesOfRun, type PageFile, packSources, type UserFile, userFilesOf } from "./files.ts";
import { PROBES_GLOBAL } from "./instrument.ts";
import { withoutLiterals } from "./literals.ts";
import { bundleScript, bundleSimulator, type SimulatorBundle } from "./script.ts";

/** A run that is to be rendered as an HTML page. */
export interface RunPageInput
  extends Pick<PageData, "title" | "account" | "origin" | "command" | "campaign" | "isShrunk"> {
  readonly suite: AnySuite;
  readonly scenario: Scenario;
  /** The user's modules that define suites. */
  readonly modules: readonly string[];
  /** The seeded bug to apply to the models, or null to leave them unchanged. */
  readonly bug: PatchedBug | null;
  /** The definition of the violated property. */
  readonly checkedAt?: Location | undefined;
}

/**
 * Renders a self-contained HTML page with a scenario, its suite and the simulator. The page runs the scenario when it
 * is opened, without a network. Programs, async functions such as reconcilers, and suites that import Node modules
 * cannot run in a browser, so their page contains a recording of the run instead. So does the page of a suite whose
 * source may contain a Secret, and that of an endless loop, which a browser could not stop.
 *
 * @param record records the whole run
 */
export async function renderRunPage(
  { suite, scenario, modules, bug, checkedAt, ...known }: RunPageInput,
  record: () => Promise<PackedRecording>,
): Promise<string> {
  if (hasUnknownSecrets(suite, scenario)) await loadBuiltInSecrets();
  const redactor = scenarioRedactor(suite, scenario);
  const own = await userFilesOf(modules, redactor);
  const verdict = known.account?.result.verdict;
  const violation = verdict?.kind === "violated" ? verdict.violation : undefined;
  const { pageTabs = DEFAULT_TABS, processes } = suite.system(scenario);
  const programs = processes.map(({ config }) => config).filter(isProgramConfig);
  const needsRecording =
    suite.binaries !== undefined ||
    suite.hasAsyncClients === true ||
    violation?.property.endsWith("/every-step-returns") ||
    programs.length > 0 ||
    own.some(({ mayHoldSecret }) => mayHoldSecret);
  const simulator = needsRecording ? null : await simulatorWith(suite.name, pageTabs, modules, bug);
  const recorded = simulator === null ? await record() : undefined;
  const lines = [...(known.account?.story ?? []), ...(recorded?.rows ?? [])];
  const paths = [...lines.flatMap(placesIn), ...(checkedAt ? [checkedAt] : [])].map(({ path }) => path);
  const named = simulator === null ? [...own, ...filesOfRun(paths, programs, redactor)] : [];
  const rules = describeProperties(suite.properties, simulator?.files ?? named);
  const violated = violation &&
    checkedAt && { [violation.property]: { location: checkedAt, ...rules[violation.property]! } };
  const data: PageData = {
    ...known,
    suite: suite.name,
    summary: suite.summary,
    scenario: withReferences(suite, hideSecrets(suite, scenario, scenario)),
    rules: { ...rules, ...violated },
    sources: simulator?.sources ?? packSources(withoutSecrets(named, lines, redactor), []),
    ...(bug === null || bug.properties === null ? {} : { properties: bug.properties }),
  };
  // A browser shows this placeholder while it is still parsing the script.
  const first = `<main class="waiting"><h1 class="violated">${escapeXml(violation?.explanation ?? "")}</h1></main>`;
  const script = simulator?.script ?? (await bundleScript(showingRecording(pageTabs)));
  return renderDocument(known.title, script, { ...hideSecrets(suite, scenario, data), recorded }, { first });
}

/**
 * Hides the literals of the files that may reveal a Secret, and of all files of the user if the run involves Secrets: any
 * of them may have a value that a program writes, or the parts from which it computes one.
 */
function withoutSecrets(files: readonly UserFile[], lines: readonly { readonly what: string }[], redactor: Redactor) {
  const hasSecrets = lines.some(({ what }) => /\bSecret\b|\/secrets\b/.test(what));
  return [...new Map(files.map((file) => [file.path, file])).values()].flatMap((file): PageFile[] => {
    if (!file.isOwn || !(file.mayHoldSecret || hasSecrets)) return [file];
    const text = withoutLiterals(file.path, file.text);
    return text === null ? [] : [{ ...file, text: redactor.text(text), hidesLiterals: true }];
  });
}

/** Bundles the simulator with the user's modules. Returns null if they import something that browsers lack. */
async function simulatorWith(
  suite: string,
  pageTabs: readonly string[],
  modules: readonly string[],
  bug: PatchedBug | null,
): Promise<SimulatorBundle | null> {
  if (modules.length > 0 && (await importNode(modules))) return null;
  try {
    return await bundleSimulator(simulating(suite, pageTabs, modules), bug === null ? [] : [bug.patch]);
  } catch (error) {
    if (modules.length === 0) throw error;
    return null;
  }
}

/**
 * Whether these modules need Node's modules or its environment, not counting seatrial and Vitest. This check is much
 * faster than building the full bundle.
 */
function importNode(modules: readonly string[]): Promise<boolean> {
  const marker = "$seatrialEnvironment";
  const define = { "process.env": marker, "import.meta.env": marker };
  return bundleUserModules(modules, { platform: "browser", define, external: ["vitest"] }).then(
    ({ outputFiles }) => outputFiles.some(({ text }) => text.includes(marker)),
    () => true,
  );
}

/** Renders an HTML page with the verdicts on recorded histories. */
export async function renderHistoriesPage(result: HistoriesResult): Promise<string> {
  const script = await bundleViewer("src/runner/web/app/history.tsx", "startHistories");
  return renderDocument(result.files.map(({ file }) => file).join(", "), script, result);
}

/**
 * Returns JavaScript source for the script of a run's HTML page. The source imports the page's entry function
 * `startRunPage`, and defines the array `extensions` with the suite's extra tabs, imported from the modules in
 * `pageTabs`.
 */
export function runPageImports(pageTabs: readonly string[]): string {
  return `
    import { startRunPage } from ${specifierOf("src/runner/web/app/main.tsx")};
    ${pageTabs.map((path, i) => `import tab${i} from ${specifierOf(path)};`).join("\n")}
    const extensions = [${pageTabs.map((_, i) => `tab${i}`).join(", ")}];`;
}

function showingRecording(pageTabs: readonly string[]): string {
  return `${runPageImports(pageTabs)} startRunPage([], ${PAGE_DATA}, extensions);`;
}

/**
 * Returns the source of the main module that starts the page with the user's suites, or else with the built-in one. The
 * same script serves every page of a suite.
 */
function simulating(suite: string, pageTabs: readonly string[], modules: readonly string[]): string {
  const builtIn = locateBuiltIn(suite);
  const own = modules.map((module, i) => `import * as own${i} from ${JSON.stringify(resolve(module))};`);
  return `
    ${own.join("\n")}
    ${modules.length === 0 ? "" : `import { completeSuite } from ${specifierOf(SUITE_DEFAULTS)};`}
    import { takeSimulations } from ${specifierOf("src/engine/harness/suite/registry.ts")};
    ${builtIn === null ? "const builtIn = [];" : `import { ${builtIn.exported} as builtIn } from ${specifierOf(builtIn.file)};`}
    ${runPageImports(pageTabs)}
    const own = [${modules.map((_, i) => `...(own${i}.SUITES ?? []).map(completeSuite), `).join("")}...takeSimulations()];
    startRunPage(own.concat(builtIn), ${PAGE_DATA}, extensions, ${PROBES_GLOBAL});`;
}
