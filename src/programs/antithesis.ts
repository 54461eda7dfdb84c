/** Turns the Antithesis SDK assertions in a Go program into properties. */

import { toKebabCase } from "../api/names.ts";
import type { Monitor, Property } from "../engine/checkers/property.ts";
import { remark } from "../engine/checkers/remarks.ts";
import { printable } from "../engine/narration/text.ts";
import type { ProcessView } from "../engine/simulator/system.ts";
import type { AssertionCall } from "./sandbox/go/output/assertion-calls.ts";
import { type AssertionHit, describeHit, parseAssertionLine } from "./sandbox/go/output/index.ts";
import type { ProgramTypes } from "./sandbox/node/machine.ts";

type Matcher = (hit: AssertionHit) => boolean;

/** An assertion and its call sites. As in Antithesis, calls with the same message form one assertion. */
interface Assertion {
  readonly name: string;
  readonly calls: readonly AssertionCall[];
  readonly matches: Matcher;
}

/**
 * Returns the properties for each assertion, plus one for assertions that are not found in the source code, such as
 * calls of `AssertRaw`.
 *
 * @param calls null if the program does not use the SDK, and undefined if its source code is not known
 */
export function assertionProperties(
  calls: readonly AssertionCall[] | null | undefined,
): readonly Property<ProgramTypes>[] {
  if (calls === null) return [];
  const assertions = assertionsOf(calls ?? []);
  const isListed: Matcher = (hit) => assertions.some(({ matches }) => matches(hit));
  return [...assertions.flatMap(propertiesOf), otherAssertions(isListed, calls !== undefined)];
}

function assertionsOf(calls: readonly AssertionCall[]): readonly Assertion[] {
  const groups = Map.groupBy(calls, ({ kind, message, file, line }) =>
    JSON.stringify([kind === "sometimes", message ?? [file, line]]),
  );
  const taken = new Set<string>();
  return [...groups.values()].map((group) => {
    const { kind, message, file, line } = group[0]!;
    // Different messages may give the same kebab-case id, so number the duplicates.
    const wanted = toKebabCase(`assert ${message ?? `at ${baseName(file)} ${line}`}`);
    let name = wanted;
    for (let n = 2; taken.has(name); n++) name = `${wanted}-${n}`;
    taken.add(name);
    const matches: Matcher = (hit) =>
      (hit.kind === "sometimes") === (kind === "sometimes") &&
      (message === null ? hit.line === line && baseName(hit.file) === baseName(file) : hit.message === message);
    return { name, calls: group, matches };
  });
}

/**
 * Returns the properties for one assertion. A campaign must reach the program's own `always` and `sometimes`
 * assertions. Other assertions that it misses are only listed next to the verdict.
 */
function propertiesOf({ name, calls, matches }: Assertion): readonly Property<ProgramTypes>[] {
  const source = printable(`an assertion at ${calls.map(({ file, line }) => `${file}:${line}`).join(", ")}`);
  const required = calls.some(({ kind, isOwn }) => isOwn && (kind === "always" || kind === "sometimes"));
  const reached = (id: string): Property<ProgramTypes> => ({
    id,
    kind: "sometimes",
    source,
    required,
    monitor: ({ reach }) => onHits((hit) => void (hit.condition && matches(hit) && reach())),
  });
  if (calls[0]!.kind === "sometimes") return [reached(name)];
  const holds: Property<ProgramTypes> = {
    id: name,
    kind: "always",
    source,
    required,
    monitor: ({ reach, violate }) =>
      onHits((hit, host) => {
        if (!matches(hit)) return;
        reach();
        if (!hit.condition) violate(...violationOf(hit, host));
      }),
  };
  return required || calls.every(({ kind }) => kind === "unreachable")
    ? [holds]
    : [holds, reached(`${name} evaluated`)];
}

function otherAssertions(isListed: Matcher, hasSources: boolean): Property<ProgramTypes> {
  return {
    id: "other assertions",
    isImplicit: true,
    kind: "always",
    source: "assertions of Antithesis' SDK that are not found in the program's sources",
    monitor({ violate }) {
      let hasAny = false;
      const reason = hasSources
        ? "some assertions are not found in the sources, so those of them"
        : "the module has no list of its assertions, so those";
      return {
        ...onHits((hit, host) => {
          if (isListed(hit)) return;
          hasAny = true;
          if (hit.kind === "always" && !hit.condition) violate(...violationOf(hit, host));
        }),
        remarks: () => (hasAny ? [remark("assertions/unlisted", "", reason)] : []),
      };
    },
  };
}

function violationOf(hit: AssertionHit, host: string) {
  const { file, line, details } = hit;
  return [`on ${host}, the ${describeHit(hit)}`, { host, file, line, details }] as const;
}

/**
 * Caches the assertion hits in a step's output. A program may have hundreds of assertions, so the lines are parsed once
 * for all of them.
 */
const hitsOfLines = new WeakMap<readonly string[], readonly AssertionHit[]>();

function onHits(take: (hit: AssertionHit, host: string) => void): Monitor<ProgramTypes> {
  const check = ({ id, state }: ProcessView<ProgramTypes>) => {
    // `printed` may be missing, because the modelled processes of a cluster print nothing.
    const { printed } = state as Partial<ProgramTypes["state"]>;
    if (printed === undefined || printed.length === 0) return;
    const hits = hitsOfLines.get(printed) ?? printed.flatMap((line) => parseAssertionLine(line) ?? []);
    hitsOfLines.set(printed, hits);
    for (const hit of hits) take(hit, id);
  };
  return { onBoot: check, onStep: check };
}

function baseName(file: string): string {
  return file.slice(file.lastIndexOf("/") + 1);
}
