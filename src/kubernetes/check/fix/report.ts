import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { joinNames, printable, printableLines } from "../../../engine/narration/text.ts";
import { markdownCell } from "../../../engine/reporters/format.ts";
import { type Colors, NO_COLORS } from "../../../engine/reporters/text.ts";
import { displayName, displayNameOf, objectNameOf } from "../../cluster/driver/names.ts";
import { isKeptApart } from "../deciding-fields.ts";
import { isStandIn } from "../input/rollouts.ts";
import { hangingIndent, serviceMatrix } from "../render.ts";
import type { Fix, FixedWorkload, IncidentResult } from "../result.ts";
import { downtimeRowsOf } from "../worst.ts";
import type { ManifestChange } from "./changes.ts";
import { isCutShort, type Shortfall } from "./needs.ts";
import { patchesOf, yamlOf } from "./patches.ts";
import type { FixSearchResult } from "./search.ts";
import { asWritten, type FixTarget, whyNoMorePods } from "./unit.ts";

/** Converts the result of a search for a fix to plain data. */
export function summarizeFix({ outcomes, incidents, wasCut }: FixSearchResult): Fix {
  const { patches, resources } = patchesOf(outcomes.flatMap(({ changes }) => changes));
  const originals = new Map(outcomes.map(({ unit: { object } }) => [displayNameOf(object), object]));
  return {
    patches: patches.map((patch) => withoutDefaultNamespace(asWritten(patch, originals.get(displayNameOf(patch))))),
    resources: resources.map(withoutDefaultNamespace),
    workloads: outcomes.map(({ unit, changes, left }) => ({
      ...objectNameOf(unit.object),
      changes: changes.map(({ text }) => text),
      cautions: cautionsOf(unit, changes),
      unblocked: unit.needs
        .filter((need) => need.figure === "blocked" && !left.some(({ subject }) => subject === need.subject))
        .map(({ incident, subject }) => `${incident}, by ${subject}`),
      left: left.map(inWords),
      incidentsLeft: [...new Set(left.map(({ incident }) => incident))],
      leftOut: left.length > 0 ? notTried(unit) : "",
    })),
    incidents,
    isSmallest: !wasCut,
  };
}

function notTried(unit: FixTarget): string {
  const reason = whyNoMorePods(unit);
  return [
    ...(reason === "" ? [] : [`more replicas: ${reason}`]),
    ...(isStandIn(unit.object) ? ["changes to the pods: kustomize cannot merge the lists of a Rollout"] : []),
  ].join("; ");
}

/**
 * Removes the namespace `default` from an object. Manifests without a namespace go wherever their author applies them,
 * and the objects added for them must go there too.
 */
function withoutDefaultNamespace(object: KubeObject): KubeObject {
  const { namespace, ...metadata } = object.metadata;
  return namespace === "default" ? { ...object, metadata } : object;
}

function cautionsOf({ object, wanted }: FixTarget, changes: readonly ManifestChange[]): readonly string[] {
  const cautions = changes.map(({ caution }) => caution).filter((text) => text !== "");
  const has = (kind: ManifestChange["kind"]) => changes.some((change) => change.kind === kind);
  // Nobody should take the scheduler's preference for a promise.
  if (has("replicas") && !has("spread") && !isKeptApart(object))
    cautions.push("The scheduler chose different nodes by itself; only topologySpreadConstraints would demand it.");
  if (has("preStop") && !has("replicas") && wanted === 1)
    cautions.push("With one pod, the figures of drains hold only if the successor is ready within the pause.");
  return [...new Set(cautions)];
}

function inWords({ subject, incident, figure }: Shortfall): string {
  const what = {
    outageSeconds: "gives no answer for a while",
    failedShare: "fails some requests",
    recoveredAfterSeconds: "takes long to recover",
    blocked: "blocks",
  }[figure];
  return `${incident}: ${subject} ${what}`;
}

/**
 * Renders a fix for the terminal: the changes, the figures before and after, and the patches as YAML.
 *
 * @param folder the folder to which the patches have been written, or undefined if they have not been written
 */
export function renderFix(
  fix: Fix,
  before: readonly IncidentResult[],
  folder: string | undefined,
  paint: Colors = NO_COLORS,
): string {
  const { workloads, incidents, patches, resources, isSmallest } = fix;
  if (workloads.length === 0) return "\nThere is nothing to fix.\n\n";
  const helped = workloads.filter(({ changes }) => changes.length > 0);
  const lines = [
    "",
    helped.length === 0
      ? "Nothing that was tried helps."
      : `${paint.good("What helps")}, as tried in the same incidents:`,
  ];
  for (const [changes, names] of alike(helped))
    lines.push(hangingIndent(`${printable(joinNames(names, 8))}: ${printable(changes)}`));
  const cautions = cautionLines(helped);
  if (cautions.length > 0) lines.push("", ...cautions.map((text) => hangingIndent(printable(text))));
  if (!isSmallest) lines.push("", "The time was up before each change had been left out once; some may not be needed.");
  const finished = incidents.filter(({ incident }) => !isCutShort(incident, incidents));
  lines.push(...comparison(before, finished));
  const unblocked = new Set(helped.flatMap((one) => one.unblocked));
  if (unblocked.size > 0)
    lines.push(
      "",
      hangingIndent(`Blocked before, and not with these changes: ${printable(joinNames([...unblocked], 8))}`),
    );
  const rest = workloads.filter(({ left, changes }) => left.length > 0 || changes.length === 0);
  if (rest.length > 0) lines.push("", "Still above zero or the expected limit with every change that was tried:");
  for (const one of rest) {
    const names = joinNames(one.incidentsLeft, 10);
    const why = one.leftOut === "" ? "" : ` Not tried: ${one.leftOut}.`;
    lines.push(hangingIndent(printable(`${displayName(one)}: ${names}.${why}`)));
  }
  const yaml = printedYaml([...patches, ...resources]);
  if (helped.length > 0 && folder === undefined)
    lines.push("", "As patches for kubectl patch or kustomize, and new objects:", "", yaml);
  if (helped.length > 0 && folder !== undefined)
    lines.push(
      "",
      `A kustomization takes the changes with components: [${printable(folder)}]`,
      "If it sets namePrefix or nameSuffix, run check on its folder, not on its output.",
    );
  return `${lines.join("\n")}\n\n`;
}

/**
 * Formats objects as YAML that is safe to print. The YAML library leaves some terminal control characters unescaped.
 */
function printedYaml(objects: Parameters<typeof yamlOf>[0]): string {
  return printableLines(yamlOf(objects).trimEnd());
}

/** Returns each caution once. A caution that is not for all workloads names every one that it is for. */
function cautionLines(workloads: readonly FixedWorkload[]): readonly string[] {
  return [...new Set(workloads.flatMap(({ cautions }) => cautions))].map((text) => {
    const names = workloads.filter(({ cautions }) => cautions.includes(text)).map(({ name }) => name);
    return names.length === workloads.length ? text : `For ${joinNames(names, names.length)}: ${text}`;
  });
}

/** Groups the names of workloads by the changes that they need. */
function alike(workloads: readonly FixedWorkload[]): ReadonlyMap<string, readonly string[]> {
  const groups = Map.groupBy(workloads, ({ changes }) => changes.join("; "));
  return new Map([...groups].map(([changes, group]) => [changes, group.map(displayName)]));
}

/** Returns a table with two rows for each service: its figures without the changes, and with them. */
function comparison(before: readonly IncidentResult[], after: readonly IncidentResult[]): readonly string[] {
  const known = new Map(downtimeRowsOf(before).map((row) => [row.name, row]));
  const names = new Set(after.map(({ incident }) => incident));
  const rows = downtimeRowsOf(after).flatMap((row) => {
    const old = known.get(row.name);
    const isAsBefore = ([incident, figures]: [string, unknown]) =>
      JSON.stringify(figures) === JSON.stringify(old?.byIncident.get(incident));
    if (old === undefined || row.byIncident.entries().every(isAsBefore)) return [];
    return [
      { ...old, name: `${row.name} before` },
      { ...row, name: `${" ".repeat(row.name.length)} after` },
    ];
  });
  return rows.length === 0 ? [] : ["", ...serviceMatrix([...names], rows)];
}

/** Renders a fix as Markdown for a pull request comment. */
export function fixAsMarkdown({ workloads, patches, resources }: Fix): string {
  const objects: readonly KubeObject[] = [...patches, ...resources];
  if (objects.length === 0) return "";
  const helped = workloads.filter(({ changes }) => changes.length > 0);
  const lines = [...alike(helped)].map(
    ([changes, names]) => `- ${markdownCell(joinNames(names, 30))}: ${markdownCell(changes)}`,
  );
  return [
    "",
    "What helps, as tried in the same incidents:",
    "",
    ...lines,
    "",
    ...cautionLines(helped).map(printable),
    "",
    "```yaml",
    printedYaml(objects),
    "```",
    "",
  ].join("\n");
}
