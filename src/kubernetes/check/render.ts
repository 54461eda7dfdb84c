import { pluralize } from "../../engine/narration/numbers.ts";
import { joinNames, printable } from "../../engine/narration/text.ts";
import { formatTable, wrapText } from "../../engine/reporters/format.ts";
import { type Colors, NO_COLORS } from "../../engine/reporters/text.ts";
import { displayName } from "../cluster/driver/names.ts";
import { footnotesOf, rowTitle, serviceCell, workloadCell } from "./cells.ts";
import { blockedIn } from "./expectations.ts";
import type {
  CheckProblem,
  CheckResult,
  DoubtedService,
  Finding,
  IncidentResult,
  LoadedObject,
  ServiceFigures,
} from "./result.ts";
import { downtimeRowsOf, totalDowntime, type WorstFigures, worstFiguresOf } from "./worst.ts";

export const WIDTH = 100;

/**
 * Renders the first part of the `--verbose` output: the state of each object before any fault, and the objects that are
 * assumed to exist. The other findings are shown with the risks.
 */
export function renderSteadyState(
  { loaded, findings }: Pick<CheckResult, "loaded" | "findings">,
  paint: Colors = NO_COLORS,
): string {
  const taken = findings.filter(isTakenToExist).map(displayName);
  const are = taken.length === 1 ? "is not among the manifests: it is" : "are not among the manifests: they are";
  const lines = [
    readyLine(loaded),
    ...notReadyLines(loaded, paint),
    ...(taken.length === 0 ? [] : [hangingIndent(`${printable(joinNames(taken, 12))} ${are} taken to exist`)]),
  ];
  return `${lines.join("\n")}\n`;
}

export function isTakenToExist({ id }: Finding): boolean {
  return id === "taken-to-exist";
}

export function readyLine(loaded: CheckResult["loaded"]): string {
  const simulated = loaded.filter(({ state }) => state !== "not simulated");
  const ready = loaded.filter(({ state }) => state === "running").length;
  const others = loaded.length - simulated.length;
  const rest = others === 0 ? "" : `; ${others} more ${others === 1 ? "is" : "are"} not simulated`;
  return `Without any fault, ${ready} of ${pluralize(simulated.length, "object")} ${ready === 1 ? "is" : "are"} ready${rest}.`;
}

/** Renders the worst figures of each incident, their timelines, and the fields that decide them. */
export function renderIncidents(
  { loaded, incidents, problems, doubtedServices = [] }: CheckResult,
  paint: Colors = NO_COLORS,
): string {
  if (incidents.length === 0) return "";
  const lines = [
    ...figureTables(incidents, doubtedServices),
    ...timelineLines(incidents, paint),
    ...blockedLines(incidents, paint),
    ...decidingFieldLines(incidents),
    ...failures(problems, loaded, paint),
    "",
    hangingIndent(ASSUMPTIONS),
  ];
  return `${lines.join("\n")}\n`;
}

export const ASSUMPTIONS =
  "Assumed, unless guessed or stated otherwise: programs start within 2 s, stop answering at SIGTERM and need no other Service; nobody deletes a lost node or undoes a broken rollout.";

function figureTables(incidents: readonly IncidentResult[], doubted: readonly DoubtedService[]): readonly string[] {
  const names = [...new Set(incidents.map(({ incident }) => incident))];
  const services = downtimeRowsOf(incidents);
  return [
    ...(services.length === 0 ? [] : ["", ...serviceMatrix(names, services, doubted)]),
    "",
    "Time with too few pods (s):",
    ...matrix("WORKLOAD RESOURCE", names, worstFiguresOf(incidents, "workloads"), workloadCell),
  ];
}

export const SERVICE_CELLS = "Downtime (s); 20 (50 %): for 20 s, half of the requests fail:";

/** The table of downtime by service and incident. */
export function serviceMatrix(
  incidents: readonly string[],
  rows: readonly WorstFigures<ServiceFigures>[],
  doubted: readonly DoubtedService[] = [],
): readonly string[] {
  const titled = rows.map((row) => ({ ...row, name: rowTitle(row.name, doubted) }));
  const footnotes = footnotesOf(doubted).map((text) => wrapText(text, WIDTH, "  ").trimStart());
  return [SERVICE_CELLS, ...matrix("SERVICE", incidents, titled, serviceCell), ...footnotes];
}

/**
 * Renders a table with a row for each service or workload, and a column for each incident. An incident's name takes two
 * header lines.
 */
function matrix<F>(
  title: string,
  incidents: readonly string[],
  rows: readonly WorstFigures<F>[],
  cellOf: (figures: F) => string,
): readonly string[] {
  if (rows.length === 0) return [];
  const cut = (name: string) => name.indexOf("-") + 1;
  const beginnings = incidents.map((name) => name.slice(0, cut(name)));
  return [
    formatTable([
      ...(beginnings.every((beginning) => beginning === "") ? [] : [["", ...beginnings]]),
      [title, ...incidents.map((name) => name.slice(cut(name)))],
      ...rows.map((row) => [printable(row.name), ...cellsOf(row, incidents, cellOf)]),
    ]),
  ];
}

/**
 * Returns the cells of the downtime table: a header row, and a row for each service with its worst figure in each
 * incident.
 */
export function matrixRows(
  incidents: readonly IncidentResult[],
  doubted: readonly DoubtedService[] = [],
): readonly (readonly string[])[] {
  const names = [...new Set(incidents.map(({ incident }) => incident))];
  const rows = downtimeRowsOf(incidents).map((row) => [
    rowTitle(row.name, doubted),
    ...cellsOf(row, names, serviceCell),
  ]);
  return [["service", ...names], ...rows];
}

/**
 * Returns one table row for a service or workload: its worst measurements in each incident, formatted by `cellOf`. A
 * cell is empty where the incident had no target.
 */
function cellsOf<F>({ byIncident }: WorstFigures<F>, incidents: readonly string[], cellOf: (figures: F) => string) {
  return incidents.map((incident) => (byIncident.has(incident) ? cellOf(byIncident.get(incident)!) : ""));
}

/** Renders the timeline of each incident, for its worst target. */
export function timelineLines(incidents: readonly IncidentResult[], paint: Colors): readonly string[] {
  const worst = new Map<string, IncidentResult>();
  for (const result of incidents) {
    const known = worst.get(result.incident);
    if (lossOf(result) > (known === undefined ? 0 : lossOf(known))) worst.set(result.incident, result);
  }
  return [...worst.values()].flatMap(({ incident, target, equalTargets, timeline }) => {
    const equal = equalTargets.length === 0 ? "" : `, as for ${pluralize(equalTargets.length, "other")}`;
    const moments = timeline.slice(1).map(({ atSeconds, what }) => `${atSeconds} s ${what}`);
    const shownMoments = moments.length > MOMENTS_MAX ? [...moments.slice(0, MOMENTS_MAX), "…"] : moments;
    return [
      "",
      `${paint.doubtful(incident)}: ${printable(target)}${equal}`,
      hangingIndent(printable(shownMoments.join(" · "))),
    ];
  });
}

const MOMENTS_MAX = 8;

/** Returns a score for ranking results. Service downtime dominates, and seconds with too few pods only break ties. */
const lossOf = (result: IncidentResult) => totalDowntime(result, 1000);

function blockedLines(incidents: readonly IncidentResult[], paint: Colors): readonly string[] {
  const lines = incidents
    .flatMap(blockedIn)
    .map(({ what, by, reason }) =>
      hangingIndent(`${paint.bad("blocked")}: ${printable(`${what}, by ${by}: ${reason}`)}`),
    );
  return lines.length === 0 ? [] : ["", ...new Set(lines)];
}

/**
 * Renders the problems whose figures are worse than expected. Objects that do not start are omitted, because they were
 * printed earlier.
 */
function failures(
  problems: readonly CheckProblem[],
  loaded: readonly LoadedObject[],
  paint: Colors,
): readonly string[] {
  const known = new Set(loaded.filter(({ state }) => state !== "running").map(displayName));
  const lines = problems
    .filter(({ incident, subject }) => incident !== "" || !known.has(subject))
    .map(({ incident, subject, text }) =>
      hangingIndent(`${paint.bad(incident || "without any fault")}: ${printable(`${subject}: ${text}`)}`),
    );
  return lines.length === 0 ? [] : ["", "Not as expected:", ...lines];
}

/** Renders the manifest fields that determine the incidents' impact, each with its workloads. */
function decidingFieldLines(incidents: readonly IncidentResult[]): readonly string[] {
  const fields = new Map<string, Set<string>>();
  for (const { workloads } of incidents)
    for (const workload of workloads)
      if (workload.decidedBy !== "") fields.getOrInsert(workload.decidedBy, new Set()).add(displayName(workload));
  if (fields.size === 0) return [];
  return [
    "",
    "Deciding fields:",
    ...[...fields].map(([field, names]) => hangingIndent(printable(`${field}: ${joinNames([...names], 8)}`))),
  ];
}

/** Wraps a paragraph so that its first line is indented less than the others. */
export function hangingIndent(text: string): string {
  return wrapText(text, WIDTH, "    ").slice(2);
}

/**
 * Renders a paragraph for each object that is not ready. Objects of one kind that are not simulated for the same reason
 * share a paragraph.
 */
function notReadyLines(objects: readonly LoadedObject[], paint: Colors): readonly string[] {
  const idle = objects.filter(({ state }) => state !== "running");
  const groups = Map.groupBy(idle, (one) =>
    one.state === "not simulated" ? `${one.kind} ${one.reason}` : displayName(one),
  );
  return [...groups.values()].map((group) => {
    const { kind, state, reason } = group[0]!;
    const names = group.map(({ namespace, name }) => (namespace === "" ? name : `${namespace}/${name}`));
    const painted = state === "not simulated" ? paint.doubtful(state) : paint.bad(state);
    const verb = group.length === 1 ? "is" : "are";
    return hangingIndent(`${printable(`${kind} ${joinNames(names, 4)}`)} ${verb} ${painted}: ${printable(reason)}`);
  });
}
