import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { withoutSecretValues } from "../../kubernetes/cluster/scenario/scenario-secrets.ts";
import type { HistoriesResult } from "../../engine/harness/histories.ts";
import type { Scenario } from "../../engine/harness/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite.ts";
import { PROJECT_ROOT } from "../loader/project.ts";
import { BUILT_IN_NAMES } from "../loader/suites.ts";
import type { StoryLine } from "../../engine/narration/story.ts";
import { escapeXml } from "../../engine/reporters/junit.ts";
import { type CheckData, describeProperties, type PageData } from "../web/data.ts";
import type { InitialScenario } from "../../kubernetes/play/protocol.ts";
import type { PackedRecording } from "../web/recording.ts";
import type { PatchedBug } from "../tasks/judge.ts";
import { programProcessesOf } from "../tasks/recorded.ts";
import { redactedPage } from "../tasks/redaction.ts";
import { builtInFile, definitionsOf, packSources, type UserFile, userFilesOf, withoutSeatrial } from "./files.ts";
import { PROBES_GLOBAL } from "./instrument.ts";
import { bundleScript, bundleSimulator, type SimulatorBundle } from "./script.ts";

/** A run that is to become a page. */
export interface RunPageInput extends Pick<PageData, "violation" | "isShrunk"> {
  readonly title: string;
  readonly suite: AnySuite;
  readonly scenario: Scenario;
  /** The user's own modules of suites. */
  readonly modules: readonly string[];
  /** A seeded bug; null: the models are as they are. */
  readonly bug: PatchedBug | null;
}

/** The parts of a run that a page may need. */
export interface RunSource {
  /** Records the whole run, for a page that cannot replay it. */
  readonly record: () => Promise<PackedRecording>;
  /** The events that led to the violation. The page shows them until it has replayed the run. */
  readonly story: () => Promise<readonly StoryLine[]>;
}

const APP = `${PROJECT_ROOT}/src/runner/web/app`;

/**
 * One file that holds a scenario, its suite and the simulator. It runs the scenario when it is opened, without a network.
 * Programs, and suites that import modules of Node, cannot do that: their page holds the run. So does the page of a
 * suite whose source may hold a Secret.
 */
export async function renderRunPage(
  { title, suite, scenario, modules, bug, ...known }: RunPageInput,
  { record, story }: RunSource,
): Promise<string> {
  const own = await userFilesOf(modules, scenario);
  const needsRecording =
    programProcessesOf(suite, scenario).length > 0 || own.some(({ mayHoldSecret }) => mayHoldSecret);
  const simulator = needsRecording ? null : await simulatorWith(suite.name, modules, bug);
  const run =
    simulator === null
      ? recordedRun(suite, await record(), own)
      : {
          story: await story(),
          rules: describeProperties(suite.properties, simulator.files),
          sources: simulator.sources,
        };
  const data = redactedPage<PageData>({
    ...{ title, suite: suite.name, summary: suite.summary, scenario, ...known, ...run },
    ...(bug === null || bug.properties === null ? {} : { properties: bug.properties }),
  });
  // A browser shows this while it still reads the script.
  const headline = data.violation?.explanation ?? "";
  const first = `<main class="waiting"><header><p class="title">${escapeXml(title)}</p><h1 class="violated">${escapeXml(headline)}</h1></header></main>`;
  return documentOf(title, simulator?.script ?? (await bundleScript(ONLY_SHOWN)), data, { ...PLAIN, first });
}

/** A recorded run, with the definition of the property that it violates. */
function recordedRun({ properties }: AnySuite, recorded: PackedRecording, own: readonly UserFile[]) {
  const { verdict } = recorded.result;
  const violated = properties.filter(({ id }) => verdict.kind === "violated" && id === verdict.violation.property);
  const builtIn = violated.flatMap(({ id }) => builtInFile(id));
  // A property may quote a value that a program writes, and only the run knew those.
  const hasSecrets = recorded.rows.some(({ what }) => /\bSecret\b|\/secrets\b/.test(what));
  const shown = [...own.filter(({ mayHoldSecret }) => !mayHoldSecret && !hasSecrets), ...builtIn];
  const rules = describeProperties(properties, [...own, ...builtIn]);
  return { recorded, rules, sources: packSources(definitionsOf(violated, shown), []) };
}

/** The simulator with the user's own modules; null: they import what no browser has. */
async function simulatorWith(
  suite: string,
  modules: readonly string[],
  bug: PatchedBug | null,
): Promise<SimulatorBundle | null> {
  if (modules.length > 0 && (await importNode(modules))) return null;
  try {
    return await bundleSimulator(simulating(suite, modules), bug === null ? [] : [bug.patch]);
  } catch (error) {
    if (modules.length === 0) throw error;
    return null;
  }
}

/** Whether these modules need Node, apart from seatrial itself. This is much faster than building a bundle. */
async function importNode(modules: readonly string[]): Promise<boolean> {
  const { build } = await import("esbuild");
  const entryPoints = modules.map((module) => resolve(module));
  const options = { entryPoints, bundle: true, write: false, outdir: "/", logLevel: "silent" } as const;
  return build({ ...options, platform: "browser", plugins: [withoutSeatrial] }).then(
    () => false,
    () => true,
  );
}

/** A page about the verdicts on recorded histories. */
export async function renderHistoriesPage(result: HistoriesResult): Promise<string> {
  const script = await bundleScript(showing("history.tsx", "startHistories"));
  return documentOf(result.files.map(({ file }) => file).join(", "), script, result);
}

/** A page about what incidents do to somebody's manifests. */
export async function renderCheckPage(data: CheckData): Promise<string> {
  return documentOf("seatrial check", await bundleScript(showing("check.tsx", "startCheck")), data);
}

/**
 * A page with a cluster that people use and break. Its script runs twice: on the page, and in a worker that has the
 * cluster. It also shows a run of what people did, in another tab.
 *
 * @param opening the cluster
 */
export async function renderPlayPage(opening: InitialScenario): Promise<string> {
  const script = await bundleScript(PLAYING);
  return documentOf(opening.title ?? "", script, opening, {
    ...PLAIN,
    style: "/../play/app/style.css",
    workers: "worker-src blob:",
  });
}

/** The page that shows a served cluster. It asks its own address for what there is to show. */
export async function renderServedPage(): Promise<string> {
  const title = "A served cluster";
  const more = { ...PLAIN, style: "/../play/app/style.css", workers: "connect-src 'self'" };
  return documentOf(title, await bundleScript(SERVED), { title }, more);
}

const PLAIN = { style: "", workers: "", first: "" };

/**
 * One file that needs nothing else, and may load nothing.
 *
 * @param more a style sheet after the common one, what the page may start, and its content before the script runs
 */
function documentOf(title: string, script: string, content: object, more: typeof PLAIN = PLAIN): string {
  const sheets = ["/style.css", "/run.css", more.style].filter(Boolean);
  const style = sheets.map((sheet) => readFileSync(`${APP}${sheet}`, "utf8")).join("");
  const data = JSON.stringify(withoutSecretValues(content)).replace(/</g, "\\u003c");
  const hashOf = (text: string) => `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
  const policy = `default-src 'none'; script-src ${hashOf(script)}; style-src ${hashOf(style)}; ${more.workers}`;
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width">
<title>${escapeXml(title)}</title>
<style>${style}</style>
<div id="app">${more.first}</div>
<script type="application/json" id="data">${data}</script>
<script>${script}</script>
</html>
`;
}

const DATA = 'JSON.parse(document.getElementById("data").textContent)';

function showing(file: string, start: string): string {
  return `
    import { ${start} } from "${APP}/${file}";
    ${start}(${DATA});`;
}

const PLAYING = `
  import { servePage } from "${PROJECT_ROOT}/src/kubernetes/play/worker.ts";
  import { startPlay } from "${PROJECT_ROOT}/src/kubernetes/play/app/main.tsx";
  import { networkSuite } from "${PROJECT_ROOT}/src/kubernetes/suites/network/suite.ts";
  import { startRunPage } from "${APP}/main.tsx";
  const data = typeof document === "undefined" ? null : ${DATA};
  if (data === null) servePage(self);
  else if ("scenario" in data) startRunPage([networkSuite], data);
  else {
    const script = new Blob([document.currentScript.textContent], { type: "text/javascript" });
    startPlay(data, new Worker(URL.createObjectURL(script)));
  }`;

const SERVED = `
  import { RemoteWorker } from "${PROJECT_ROOT}/src/kubernetes/play/app/remote.ts";
  import { startPlay } from "${PROJECT_ROOT}/src/kubernetes/play/app/main.tsx";
  startPlay(${DATA}, new RemoteWorker("page"), true);`;

const ONLY_SHOWN = `
  import { startRunPage } from "${APP}/main.tsx";
  startRunPage([], ${DATA});`;

/** Starts the page with the suites of the user, or else the built-in one. The same script serves every page of a suite. */
function simulating(suite: string, modules: readonly string[]): string {
  const exported = `${suite.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase())}Suite`;
  const builtIn = BUILT_IN_NAMES.includes(suite)
    ? `import { ${exported} as builtIn } from "${PROJECT_ROOT}/src/suites/${suite}/suite.ts";`
    : "const builtIn = [];";
  const own = modules.map((module, i) => `import * as own${i} from ${JSON.stringify(resolve(module))};`);
  return `
    ${own.join("\n")}
    import { takeSimulations } from "${PROJECT_ROOT}/src/api/registry.ts";
    ${builtIn}
    import { startRunPage } from "${APP}/main.tsx";
    const own = [${modules.map((_, i) => `...(own${i}.SUITES ?? []), `).join("")}...takeSimulations()];
    startRunPage(own.concat(builtIn), ${DATA}, ${PROBES_GLOBAL});`;
}
