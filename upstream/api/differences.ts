import type { Answer } from "./requests.ts";

/** Something that one server says and the other does not: where it is, and what both say there. */
export interface Difference {
  /** `status`, or `body.spec.ports[web].port`. */
  readonly at: string;
  readonly real: unknown;
  readonly model: unknown;
}

/** What two answers differ in, apart from what is new in each run: UIDs, versions, times and generated names. */
export function differencesBetween(real: Answer, model: Answer): readonly Difference[] {
  return [...between("", contentOf(real), contentOf(model))];
}

function contentOf({ status, type, warning = "", body }: Answer): unknown {
  return { status, type: type.replace(/;.*/, ""), warning: withoutOwnWarnings(warning), body: plain("", parsed(body)) };
}

/** A header `Warning` without the warnings about what has no effect in a simulation. */
export function withoutOwnWarnings(header: string): string {
  return header
    .split(/, (?=299 - ")/)
    .filter((one) => !one.startsWith('299 - "seatrial: '))
    .join(", ");
}

/** JSON, one value a line as in a watch, or text. */
function parsed(body: string): unknown {
  for (const read of [
    () => JSON.parse(body),
    () =>
      body
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line)),
  ])
    try {
      return read();
    } catch {}
  return body;
}

const UID = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
const TIME = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g;
const GENERATED = /\b(many)-[a-z0-9]{5}\b/g;

function plain(key: string, value: unknown): unknown {
  if (key === "resourceVersion" || key === "continue") return value === "" ? "" : "VERSION";
  if (typeof value === "string") return value.replace(UID, "UID").replace(TIME, "TIME").replace(GENERATED, "$1-NAME");
  if (Array.isArray(value)) return value.map((element) => plain("", element));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, plain(name, part)]));
}

export function* between(at: string, real: unknown, model: unknown): Generator<Difference> {
  const one = partsOf(real);
  const other = partsOf(model);
  if (one === null || other === null || Array.isArray(real) !== Array.isArray(model)) {
    if (JSON.stringify(real) !== JSON.stringify(model)) yield { at, real, model };
    return;
  }
  for (const name of new Set([...one.keys(), ...other.keys()])) {
    const path = Array.isArray(real) ? `${at}[${name}]` : at === "" ? name : `${at}.${name}`;
    yield* between(path, one.get(name), other.get(name));
  }
}

/** The parts of an object or an array by their names; null: it has none. */
function partsOf(value: unknown): ReadonlyMap<string, unknown> | null {
  if (typeof value !== "object" || value === null) return null;
  if (!Array.isArray(value)) return new Map(Object.entries(value));
  return new Map(
    value.map((element, i) => {
      const name = element?.name ?? element?.metadata?.name;
      return [typeof name === "string" ? name : String(i), element];
    }),
  );
}
