/** A step runs hundreds of statements. These functions choose the one that a reader should see first. */

import { deepEqual } from "../../../../models/kernel/equality.ts";
import type { Effect, MachineTypes } from "../../../../models/kernel/index.ts";
import { allCalls, type Call, lastSiteOf, type Site, stackOf } from "./calls.ts";
import type { LineHint, RecordedStep } from "./steps.ts";

type AnyEffect = Effect<MachineTypes>;

/** A rule that a step took, by the name that coverage gives it. */
export interface RuleTaken {
  readonly name: string;
  /** The statement that notes it; null: it was not found. */
  readonly site: Site | null;
}

/** A statement with its text. */
export interface TextSite extends Site {
  readonly lines: readonly string[];
}

/** A step that has run with probes. */
interface ProbedStep {
  readonly step: RecordedStep;
  readonly roots: readonly Call[];
  readonly effects: readonly AnyEffect[];
  readonly sites: readonly TextSite[];
  readonly rules: readonly RuleTaken[];
}

/** For a line about a whole step: the function named after its verb, or else the step's first rule or request. */
export function siteOfStep(ran: ProbedStep, row: LineHint | null): Site | null {
  const isArrival = row !== null && row.sentEvent !== null;
  // `commits entry 5`. Shorter verbs are parts of too many names.
  const verb = /^([a-z]{6,})s /.exec(row?.what ?? "")?.[1] ?? "";
  const named = callNamed(isArrival ? inputKindOf(ran.step) : verb, ran.roots);
  const [noted] = notedIn(ran, rulesTakenIn(ran.effects));
  const request = ran.effects.find((effect) => requestIn(effect) !== null);
  if (named !== null) return noted?.call === named ? noted : lastSiteOf(named);
  return noted ?? (request === undefined ? null : siteOfRequest(ran, request)) ?? handlerOf(ran);
}

/** For a line about an effect: the statement that makes it, or else the last rule before it. */
export function siteOfEffect(ran: ProbedStep, effect: AnyEffect, what: string): Site | null {
  const at = ran.effects.findIndex((other) => deepEqual(other, effect));
  const noted = notedIn(ran, rulesTakenIn(ran.effects.slice(0, at + 1))).toReversed();
  const request = siteOfRequest(ran, effect);
  if (request === null)
    return siteOfContent(ran, effect) ?? siteOfOperation(ran, effect, what) ?? noted[0] ?? handlerOf(ran);
  // One step may run several controllers and keys. The rule of the same sync says why it makes the request.
  const stack = stackOf(request.call);
  const isOwn = (site: Site) => {
    const entry = stackOf(site.call).find((call) => folderOf({ call }) === folderOf(site))!;
    const isSameWork = entry.caller === null ? folderOf(site) === folderOf(request) : stack.includes(entry);
    return isSameWork && timeOf(site) <= timeOf(request);
  };
  return noted.find(isOwn) ?? outsideShared(request);
}

/** The statement of a controller that calls what all controllers share. */
function outsideShared(site: Site): Site {
  const { caller, fromLine } = site.call;
  return caller !== null && folderOf(site).endsWith("/shared/")
    ? outsideShared({ call: caller, line: fromLine })
    : site;
}

export function rulesTakenIn(effects: readonly AnyEffect[]): readonly string[] {
  return effects.flatMap((effect) => (effect.kind === "note" ? [effect.name] : []));
}

/** The lines of these statements that match, apart from comments. */
export function matchingLines(sites: readonly TextSite[], matches: (text: string) => boolean): readonly Site[] {
  return sites.flatMap(({ call, line, lines }) => {
    const at = lines.findIndex((text) => !/^\s*(\/\/|\/?\*)/.test(text) && matches(text));
    return at < 0 ? [] : [{ call, line: line + at }];
  });
}

function notedIn({ rules }: ProbedStep, names: readonly string[]): readonly Site[] {
  return names.flatMap((name) => rules.find((rule) => rule.name === name)?.site ?? []).filter(isInModel);
}

function requestIn(effect: AnyEffect): { readonly verb: string } | null {
  const isCall = effect.kind === "send" && kindOf(effect.message) === "apiCall";
  return isCall ? (effect.message as { readonly request: { readonly verb: string } }).request : null;
}

/** The statement that builds a request to the API of Kubernetes. */
function siteOfRequest({ effects, sites }: ProbedStep, effect: AnyEffect): Site | null {
  const verb = requestIn(effect)?.verb;
  if (verb === undefined) return null;
  const builder = new RegExp(`^(${verb === "create" ? "create|bind|evict" : verb})Request$`);
  const builds = ({ call, line, lines }: TextSite) =>
    call.calls.some((callee) => callee.fromLine === line && builder.test(callee.function.name)) ||
    lines.some((text) => text.includes(`verb: "${verb}"`));
  const all = sites.filter(builds).sort((a, b) => timeOf(a) - timeOf(b));
  const found = all.some(isInModel) ? all.filter(isInModel) : all;
  const position = effects.filter((one) => requestIn(one)?.verb === verb).findIndex((one) => deepEqual(one, effect));
  return found[position] ?? found.at(-1) ?? null;
}

/** Messages of these kinds carry any request or answer, and one function makes them all. */
const ENVELOPES: readonly string[] = ["call", "answer", "apiCall", "apiAnswer"];

/** The statement that makes a message, a reply or a record of this kind, if only one does. */
function siteOfContent({ sites }: ProbedStep, effect: AnyEffect): Site | null {
  const { message, response, record } = effect as Partial<Record<"message" | "response" | "record", unknown>>;
  const kind = kindOf(message ?? response ?? record);
  if (kind === "" || ENVELOPES.includes(kind)) return null;
  const found = matchingLines(sites, (text) => text.includes(`kind: "${kind}"`)).filter(isInModel);
  return new Set(found.map(({ call, line }) => `${call.function.path}:${line}`)).size === 1 ? found[0]! : null;
}

/** For an answer of the store: the function that is named after the operation, such as `put`. */
function siteOfOperation({ roots }: ProbedStep, effect: AnyEffect, what: string): Site | null {
  if (effect.kind !== "send" || kindOf(effect.message) !== "answer") return null;
  const [operation] = what.split(" ", 1);
  const wordsOf = (call: Call) => call.function.name.split(/(?=[A-Z])/).map((word) => word.toLowerCase());
  const call = largestOf(allCalls(roots).filter((one) => wordsOf(one).includes(operation!)));
  return call === null ? null : lastSiteOf(call);
}

/** A function that runs no more statements than this only passes its input on. */
const DISPATCH_STATEMENTS_MAX = 5;

/** The function that is named after the input, or the first that does more than pass it on. */
function handlerOf({ step, roots }: ProbedStep): Site | null {
  const named = callNamed(inputKindOf(step), roots);
  let call = named ?? largestOf(roots);
  while (named === null && call !== null && call.lines.size <= DISPATCH_STATEMENTS_MAX) {
    const next = largestOf(call.calls.filter((one) => isInModel({ call: one })));
    if (next === null) break;
    call = next;
  }
  return call === null ? null : lastSiteOf(call);
}

function callNamed(word: string, roots: readonly Call[]): Call | null {
  const isNamed = (call: Call) => isInModel({ call }) && call.function.name.toLowerCase().includes(word.toLowerCase());
  return word === "" ? null : (allCalls(roots).find(isNamed) ?? null);
}

/** The call that ran the most statements, with those of its callees. */
function largestOf(calls: readonly Call[]): Call | null {
  const sizeOf = (call: Call) => allCalls([call]).reduce((sum, { lines }) => sum + lines.size, 0);
  return calls.reduce<Call | null>((best, call) => (best === null || sizeOf(call) > sizeOf(best) ? call : best), null);
}

function inputKindOf({ how }: RecordedStep): string {
  if (how.kind === "boot") return "";
  const { input } = how;
  return input.kind === "timer" ? input.name : kindOf(input.kind === "receive" ? input.message : input.body);
}

function kindOf(value: unknown): string {
  const kind = (value as { readonly kind?: unknown } | null)?.kind;
  return typeof kind === "string" ? kind : "";
}

/** False in the client library that all components share. */
function isInModel({ call }: Pick<Site, "call">): boolean {
  return !call.function.path.includes("models/machinery/");
}

function folderOf({ call }: Pick<Site, "call">): string {
  return call.function.path.replace(/[^/]*$/, "");
}

/** The number of probes before a statement last ran. The site may be a later line of it. */
function timeOf({ call, line }: Site): number {
  return call.lines.get(call.function.statements.findLast((first) => first <= line) ?? line) ?? 0;
}
