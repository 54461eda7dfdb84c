import { join } from "node:path";
import { formatDiagnostics, type Manifests, readManifests } from "../../cluster/manifests/index.ts";
import { readDocument } from "../../loader/document.ts";
import { filesBelow, loadManifestFile } from "../../loader/manifests.ts";
import { loadNodes, printManifestWarnings } from "../../loader/nodes.ts";
import { UsageError } from "../../loader/usage-error.ts";
import { assertWritable, writeAtomically } from "../../loader/writing.ts";
import { printableLines } from "../../narration/text.ts";
import type { Expectation } from "../../tools/outages/expectations.ts";
import { loadExpectations } from "../../tools/outages/expectations-file.ts";
import { kustomizeComponent } from "../../tools/outages/fix/patches.ts";
import { summarizeFix } from "../../tools/outages/fix/report.ts";
import { type FixSearchInput, searchForFix } from "../../tools/outages/fix/search.ts";
import { INCIDENTS, parseIncidentNames } from "../../tools/outages/incidents.ts";
import { applyManifests, assertFewEnoughPods, hasWorkloads } from "../../tools/outages/index.ts";
import { problemsIn } from "../../tools/outages/problems.ts";
import { checkAsJunit, checkAsMarkdown } from "../../tools/outages/reports.ts";
import type { CheckResult, Fix } from "../../tools/outages/result.ts";
import type { SteadyState } from "../../tools/outages/steady-state.ts";
import { renderCheckPage } from "../pages/html.ts";
import { runExperiments } from "./experiments.ts";

/** The options of `check`. */
export interface CheckCommandOptions {
  readonly nodes?: readonly string[];
  readonly html?: string;
  readonly json?: string;
  readonly junit?: string;
  readonly markdown?: string;
  readonly baseline?: string;
  readonly incidents?: readonly string[];
  /** In seconds. */
  readonly maxOutage?: number;
  /** A file with expectations, instead of those beside the manifests. */
  readonly expect?: string;
  /** For objects that name none. */
  readonly namespace?: string;
  readonly fix?: boolean;
  /** A folder for what `fix` finds; implies it. */
  readonly patches?: string;
  readonly workers?: number;
}

/** Runs incidents against manifests, and writes the reports that the options name. */
export async function checkManifests(
  paths: readonly string[],
  options: CheckCommandOptions,
  onSteadyState: (state: SteadyState) => void,
  tell: FixSearchInput["tell"],
): Promise<CheckResult> {
  const { html, json } = options;
  assertWritable({ "--html": html, "--json": json, "--junit": options.junit, "--markdown": options.markdown });
  const baseline = baselineIn(options.baseline);
  const files = paths.flatMap(filesBelow);
  const manifests = inNamespace(manifestsAt(paths, files), options.namespace);
  const nodes = loadNodes(options.nodes ?? []);
  const incidents = parseIncidentNames(options.incidents);
  const objects = manifests.objects.map(({ object }) => object);
  assertFewEnoughPods(objects);
  // The limit applies to all services and incidents that the expectations do not name.
  const limit = { service: "*", incident: "*", figure: "outageSeconds", from: "--max-outage" } as const;
  const expectations: readonly Expectation[] = [
    ...(options.maxOutage === undefined ? [] : [{ ...limit, most: options.maxOutage }]),
    ...loadExpectations(paths, files, options.expect, {
      services: servicesIn(manifests),
      incidents: INCIDENTS.map(({ name }) => name),
    }),
  ];
  const steady = applyManifests(manifests, nodes);
  const { loaded, findings } = steady;
  onSteadyState(steady);
  const given = { manifests, nodes, incidents, isFilmed: html !== undefined };
  const results = await runExperiments(steady, given, options.workers, tell);
  const problems = problemsIn({ loaded, incidents: results }, expectations, baseline);
  const verdict = problems.length > 0 ? "violated" : hasWorkloads(steady, objects) ? "holds" : "unknown";
  const looksForFix = options.fix === true || options.patches !== undefined;
  const fix = looksForFix
    ? await findAndWriteFix({ manifests, calm: steady, nodes, incidents, results, expectations, tell }, options)
    : undefined;
  const result: CheckResult = {
    verdict,
    loaded,
    findings,
    incidents: results,
    problems,
    ...(fix === undefined ? {} : { fix }),
  };
  if (options.junit !== undefined) writeAtomically(options.junit, checkAsJunit(result, problems));
  if (options.markdown !== undefined) writeAtomically(options.markdown, checkAsMarkdown(result, problems));
  // Status histories are only for the page.
  const withoutHistories = (key: string, value: unknown) => (key === "film" ? undefined : value);
  if (json !== undefined) writeAtomically(json, `${printableLines(JSON.stringify(result, withoutHistories, 2))}\n`);
  if (html !== undefined) {
    const summaries = Object.fromEntries(incidents.map(({ name, summary }) => [name, summary]));
    writeAtomically(html, await renderCheckPage({ paths, result, problems, summaries }));
  }
  return result;
}

/** The time limit of the search. Running all incidents with its result takes as long as the check again. */
const SEARCH_MS = 5 * 60_000;

/** Looks for what keeps the services up, and writes it into a folder if there is one. */
export async function findAndWriteFix(
  given: Omit<FixSearchInput, "isTimeUp" | "tryAll">,
  { patches: folder, workers }: { readonly patches?: string; readonly workers?: number },
): Promise<Fix> {
  const { incidents, tell } = given;
  const end = Date.now() + SEARCH_MS;
  const found = await searchForFix({
    ...given,
    tryAll: (steady, manifests, nodes) =>
      runExperiments(steady, { manifests, nodes, incidents, isFilmed: false }, workers, (incident, target) =>
        tell(`--fix: ${incident}`, target),
      ),
    isTimeUp: () => Date.now() > end,
  });
  const fix = summarizeFix(found);
  if (folder !== undefined && fix.patches.length + fix.resources.length > 0)
    for (const [name, text] of Object.entries(kustomizeComponent(fix))) writeAtomically(join(folder, name), text);
  return fix;
}

/** Where `kubectl apply -n` puts the objects that name no namespace. */
function inNamespace(manifests: Manifests, namespace: string | undefined): Manifests {
  if (namespace === undefined) return manifests;
  const objects = manifests.objects.map((given) => {
    const { object } = given;
    const metadata = { ...object.metadata, namespace };
    return object.metadata.namespace === "default"
      ? { object: { ...object, metadata }, file: given.file, line: 0 }
      : given;
  });
  return { ...manifests, objects };
}

/** The names that expectations may use, such as `shop/web` and `Ingress shop/web`, refused objects included. */
function servicesIn({ objects, flaws }: Manifests): readonly string[] {
  const given = objects.map(({ object }) => ({ kind: object.kind, ...object.metadata }));
  return [...given, ...flaws.flatMap(({ object }) => object ?? [])]
    .filter(({ kind }) => kind === "Service" || kind === "Ingress")
    .map(({ kind, namespace, name }) => `${kind === "Ingress" ? "Ingress " : ""}${namespace || "default"}/${name}`);
}

/** An earlier result of `--json`. */
function baselineIn(file: string | undefined): CheckResult | null {
  if (file === undefined) return null;
  const { value } = readDocument(file);
  const { loaded, incidents } = (value ?? {}) as Partial<CheckResult>;
  if (!Array.isArray(loaded) || !Array.isArray(incidents))
    throw new UsageError(`${file}: expected a result that seatrial check --json has written`);
  return value as CheckResult;
}

/** Objects that the API would refuse are a part of the answer; files that cannot be read are not. */
function manifestsAt(paths: readonly string[], files: readonly string[]): Manifests {
  const manifests = readManifests(files.map(loadManifestFile));
  printManifestWarnings(manifests);
  const unreadable = manifests.flaws.filter(({ object }) => object === undefined);
  if (unreadable.length > 0) throw new UsageError(...formatDiagnostics(unreadable));
  if (manifests.objects.length === 0 && manifests.flaws.length === 0)
    throw new UsageError(`${paths.join(", ")}: expected manifests, found no objects`);
  return manifests;
}
