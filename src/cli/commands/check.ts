import process from "node:process";
import { displayPath } from "../../cluster/manifests/files.ts";
import { formatDiagnostics, type Manifests, readManifests } from "../../cluster/manifests/index.ts";
import { readDocument } from "../../loader/document.ts";
import { filesBelow, loadManifestFile } from "../../loader/manifests.ts";
import { loadNodes, printManifestWarnings } from "../../loader/nodes.ts";
import { UsageError } from "../../loader/usage-error.ts";
import { assertWritable, writeAtomically } from "../../loader/writing.ts";
import { printableLines } from "../../narration/text.ts";
import { runExperiments } from "../../runner/outages/experiments.ts";
import { findAndWriteFix } from "../../runner/outages/fixing.ts";
import { renderCheckPage } from "../../runner/pages/html.ts";
import { loadExpectations } from "../../tools/outages/expectations-file.ts";
import { renderFix } from "../../tools/outages/fix/index.ts";
import { parseIncidentNames } from "../../tools/outages/incident-names.ts";
import {
  applyManifests,
  type CheckResult,
  checkAsJunit,
  checkAsMarkdown,
  type Expectation,
  hasWorkloads,
  INCIDENTS,
  PODS_MAX,
  problemsIn,
  renderIncidents,
  renderSteadyState,
  totalDesiredPods,
} from "../../tools/outages/index.ts";
import { EXIT, type ExitStatus } from "../exit.ts";
import { colorsFor } from "../paint.ts";

/** The options of `check`, as commander gives them. */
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

/** Says what becomes of manifests in a cluster, before anybody applies them. */
export async function checkCommand(paths: readonly string[], options: CheckCommandOptions): Promise<ExitStatus> {
  const { html, json } = options;
  assertWritable({ "--html": html, "--json": json, "--junit": options.junit, "--markdown": options.markdown });
  const baseline = baselineIn(options.baseline);
  const files = paths.flatMap(filesBelow);
  const manifests = inNamespace(manifestsAt(paths, files), options.namespace);
  const nodes = loadNodes(options.nodes ?? []);
  const incidents = parseIncidentNames(options.incidents);
  const objects = manifests.objects.map(({ object }) => object);
  const pods = totalDesiredPods(objects);
  if (pods > PODS_MAX) throw new UsageError(`the manifests ask for ${pods} pods: expected at most ${PODS_MAX}`);
  const expectations = [
    ...(options.maxOutage === undefined ? [] : [maxOutage(options.maxOutage)]),
    ...loadExpectations(paths, files, options.expect, {
      services: servicesIn(manifests),
      incidents: INCIDENTS.map(({ name }) => name),
    }),
  ];
  const calm = applyManifests(manifests, nodes);
  const { loaded, findings } = calm;
  const paint = colorsFor(process.stdout);
  process.stdout.write(renderSteadyState(calm, paint));
  const given = { manifests, nodes, incidents, isFilmed: html !== undefined };
  const results = await runExperiments(calm, given, options.workers, showProgress);
  const problems = problemsIn({ loaded, incidents: results }, expectations, baseline);
  const verdict = problems.length > 0 ? "violated" : hasWorkloads(calm, objects) ? "holds" : "unknown";
  const looksForFix = options.fix === true || options.patches !== undefined;
  const fix = looksForFix
    ? await findAndWriteFix({ manifests, calm, nodes, incidents, results, expectations, tell: showProgress }, options)
    : undefined;
  if (process.stderr.isTTY) process.stderr.write(CLEARED);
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
  if (json !== undefined) writeAtomically(json, `${printableLines(JSON.stringify(result, withoutFilms, 2))}\n`);
  if (html !== undefined) {
    const summaries = Object.fromEntries(incidents.map(({ name, summary }) => [name, summary]));
    writeAtomically(html, await renderCheckPage({ paths, result, problems, summaries }));
  }
  process.stdout.write(renderIncidents(result, paint));
  if (fix !== undefined) process.stdout.write(renderFix(fix, results, options.patches, paint));
  if (verdict === "unknown")
    process.stdout.write("Nothing that could be simulated has pods, so there is no verdict.\n");
  if (html !== undefined) process.stdout.write(`Open it in a browser: ${displayPath(html)}\n`);
  return { holds: EXIT.holds, violated: EXIT.violated, unknown: EXIT.undecided }[verdict];
}

/** Films are for the page. */
function withoutFilms(key: string, value: unknown): unknown {
  return key === "film" ? undefined : value;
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

/** It counts for all services and incidents that the expectations do not name. */
function maxOutage(seconds: number): Expectation {
  return { service: "*", incident: "*", figure: "outageSeconds", most: seconds, from: "--max-outage" };
}

/** What can be expected something of: `shop/web` and `Ingress shop/web`. Also those that the API refuses. */
function servicesIn({ objects, flaws }: Manifests): readonly string[] {
  const given = objects.map(({ object }) => ({ kind: object.kind, ...object.metadata }));
  return [...given, ...flaws.flatMap(({ object }) => object ?? [])]
    .filter(({ kind }) => kind === "Service" || kind === "Ingress")
    .map(({ kind, namespace, name }) => `${kind === "Ingress" ? "Ingress " : ""}${namespace || "default"}/${name}`);
}

const CLEARED = "\r\u001b[2K";

function showProgress(incident: string, target: string): void {
  if (process.stderr.isTTY) process.stderr.write(`${CLEARED}${incident}: ${target}`);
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
