/** Counts the responses that the clients of a program received, in one run or in many. */

import * as Schema from "effect/Schema";
import { countOf, type ObligationCounts } from "../../checkers/obligations.ts";
import { formatCount } from "../../narration/numbers.ts";
import { joinNames } from "../../narration/text.ts";
import { addCounts, compareText, sortedByKey, totalOf } from "../../simulator/collections.ts";
import { described, optional } from "../../simulator/schema.ts";

const Counts = Schema.Record(Schema.String, Schema.Int);

/** The label of a request that has got neither a response nor a refusal. */
export const NO_ANSWER = "no answer";
export type ExpectedStatus = number | typeof NO_ANSWER;

export const ClientTallySchema = Schema.Struct({
  answers: optional(Counts, "How many requests got each HTTP status, or why they got none. Left out: none is planned."),
  beforeFaults: optional(
    Counts,
    "The statuses among `answers` that came before the first fault of their run, except refusals by followers.",
  ),
  unanswered: optional(Counts, "How many requests hung before any fault, by route, after that route had succeeded."),
  expected: optional(
    Schema.Array(Schema.Union([Schema.Int, Schema.Literal(NO_ANSWER)])),
    "The option `expectedStatuses`.",
  ),
  routes: optional(
    Schema.Record(Schema.String, Counts),
    "The statuses and hanging requests by method and path, for up to 200 routes. `*` stands for a segment with digits.",
  ),
  otherWrites: optional(Counts, "The statuses of the writes whose routes did not fit into `routes`."),
  probes: optional(Counts, "The same as `answers`, for probes."),
  clients: optional(Counts, "How many client functions `finished`, `gave up` without an answer, or were `stopped`."),
  sample: optional(
    Schema.Struct({
      faults: described(Schema.Int, "How many faults its scenario has."),
      detail: described(Schema.Int, "2 if it has a response, plus 1 if it has output."),
      lines: Schema.Array(Schema.String),
    }),
    "Some answers and the program's output, from a run in which no request, probe or client succeeded.",
  ),
});

export type ClientTally = typeof ClientTallySchema.Type;

/**
 * Whether the label under which a client tally counts a response or a client function means success: an HTTP status
 * below 400, or `finished`.
 */
function isSuccess(label: string): boolean {
  return label === "finished" || Number(label) < 400;
}

const TABLES = ["answers", "probes", "clients"] as const;

/** The status of a request that a member has refused, for example because it does not lead. */
export const REFUSED = 421;

const ROUTES_MAX = 200;
const ROUTES_NAMED = 3;
/**
 * The minimum number of responses before a route is reported as always failing. With fewer, the failures may be chance.
 */
const RESPONSES_MIN = 3;
/**
 * If this many routes differ in only one segment, that segment is a generated key. Such routes count as one, because
 * some keys are never written.
 */
const KEYS_MIN = 10;

type CountsOf = typeof Counts.Type;

const sortedSum = (one?: CountsOf, other?: CountsOf): CountsOf => sortedByKey(addCounts({ ...one }, other));

/**
 * Adds up two tables of response counts by route, and keeps only the alphabetically first `ROUTES_MAX` routes, because
 * generated paths may all differ. Choosing by name keeps the counts of those routes exact, in whatever order tallies
 * are added. The writes among the other routes are counted together.
 */
function addRoutes(one: ClientTally, other: ClientTally): Pick<ClientTally, "routes" | "otherWrites"> {
  const all = Object.keys({ ...one.routes, ...other.routes })
    .sort(compareText)
    .map((name) => [name, sortedSum(one.routes?.[name], other.routes?.[name])] as const);
  const otherWrites = addWrites(sortedSum(one.otherWrites, other.otherWrites), all.slice(ROUTES_MAX));
  return {
    routes: Object.fromEntries(all.slice(0, ROUTES_MAX)),
    ...(Object.keys(otherWrites).length > 0 && { otherWrites }),
  };
}

/** Adds the counts of the routes that may change data. */
function addWrites(counts: CountsOf, routes: readonly (readonly [string, CountsOf])[]): CountsOf {
  return routes.filter(([route]) => isWrite(route)).reduce((sum, [, one]) => sortedSum(sum, one), counts);
}

/**
 * Adds two tallies. The result does not depend on their order. Of their two samples, keeps the one with more detail or,
 * in a tie, with fewer faults.
 */
export function addTallies(one: ClientTally | undefined, other: ClientTally | undefined): ClientTally | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  const sums = ([...TABLES, "beforeFaults", "unanswered"] as const)
    .filter((table) => (one[table] ?? other[table]) !== undefined)
    .map((table) => [table, sortedSum(one[table], other[table])]);
  const routes = (one.routes ?? other.routes) && addRoutes(one, other);
  const [sample] = [one.sample, other.sample]
    .filter((given) => given !== undefined)
    .sort((a, b) => b.detail - a.detail || a.faults - b.faults || compareText(`${a.lines}`, `${b.lines}`));
  const expected = one.expected ?? other.expected;
  return {
    ...(expected !== undefined && { expected }),
    ...Object.fromEntries(sums),
    ...routes,
    ...(sample !== undefined && { sample }),
  };
}

/**
 * Whether there is a category (requests, probes or client functions) that has some results but not a single success.
 */
export function lacksSuccess(tally: ClientTally): boolean {
  return TABLES.some((table) => hasOnlyFailures(tally[table]));
}

export function hasOnlyFailures(counts: Readonly<Record<string, number>> = {}): boolean {
  const labels = Object.keys(counts);
  return labels.length > 0 && !labels.some(isSuccess);
}

/**
 * Removes the sample of failures from a campaign's tally, unless requests, probes or clients never succeeded. The
 * sample only serves to explain that case.
 */
export function withoutIdleSample({ sample, ...counts }: ClientTally): ClientTally {
  return sample !== undefined && lacksSuccess(counts) ? { ...counts, sample } : counts;
}

/** Counts in words, the most frequent first: `200 × 31, no answer × 2`. */
export function describeCounts(counts: Readonly<Record<string, number>>): string {
  const sorted = Object.entries(counts).sort((a, b) => b[1] - a[1] || compareText(a[0], b[0]));
  return sorted.map(([label, count]) => `${label} × ${formatCount(count)}`).join(", ") || "none";
}

/** Returns the counts of the answers under names for a reader. Requests with the method RPC have no HTTP status. */
export function namedAnswers({ answers, routes = {} }: ClientTally): CountsOf | undefined {
  if (answers === undefined) return undefined;
  const isRpc = Object.keys(routes).some((route) => route.startsWith("RPC "));
  const nameOf = (status: number) => {
    if (!isRpc) return `status ${status}`;
    if (status === REFUSED) return "refused";
    return status < 400 ? "success" : status < 500 ? "definite error" : "indefinite error";
  };
  return Object.entries(answers).reduce(
    (sums, [label, count]) => addCounts(sums, { [/^\d+$/.test(label) ? nameOf(Number(label)) : label]: count }),
    {},
  );
}

/** Describes the routes, and the probe, whose requests all failed. The code behind them may never have run. */
function describeFailedRoutes(tally: ClientTally): string | null {
  const { routes = {}, probes = {} } = tally;
  const hasFailed = (counts: CountsOf) => hasOnlyFailures(counts) && !isExpected(counts, tally);
  const families = Map.groupBy(Object.keys(routes).flatMap(familiesOf), ({ family }) => family);
  const haveKeys = [...families.values()].filter(
    (members) => members.length >= KEYS_MIN && members.some(({ route }) => !hasFailed(routes[route]!)),
  );
  const withKey = new Set(haveKeys.flat().map(({ route }) => route));
  const failed = Object.entries(routes)
    .filter(([route, counts]) => hasFailed(counts) && totalOf(counts) >= RESPONSES_MIN && !withKey.has(route))
    .sort((a, b) => totalOf(b[1]) - totalOf(a[1]) || compareText(a[0], b[0]));
  if (hasFailed(probes)) failed.unshift(["the probe", probes]);
  const names = failed.map(([route, counts]) => `${route} (${describeCounts(counts)})`);
  return names.length === 0 ? null : joinNames(names, ROUTES_NAMED);
}

/** Returns the patterns of an HTTP route in which one segment of its path may be any name. */
function familiesOf(route: string): readonly { readonly route: string; readonly family: string }[] {
  const segments = /^g?RPC /.test(route) ? [] : route.split("/");
  return segments.slice(1).map((_, i) => ({ route, family: segments.with(i + 1, "*").join("/") }));
}

/** Whether most responses are server errors that no fault explains. Such runs exercise little of the program. */
function hasMostlyServerErrors({ beforeFaults = {}, expected = [] }: ClientTally): boolean {
  const errors = Object.entries(beforeFaults).filter(
    ([label]) => Number(label) >= 500 && !expected.includes(Number(label)),
  );
  return 2 * totalOf(Object.fromEntries(errors)) > totalOf(beforeFaults);
}

/** Counts the obligations of a program's clients. The subjects describe the responses. */
export function* countSuccesses(tally: ClientTally): Iterable<ObligationCounts> {
  const { answers, probes, clients, routes = {}, otherWrites = {} } = tally;
  const writes = addWrites(otherWrites, Object.entries(routes));
  // Any status below 500 counts here, because more runs may write the data for which a probe gets 404.
  const isProbeSilent = probes !== undefined && !Object.keys(probes).some((label) => Number(label) < 500);
  if (isProbeSilent) yield countOf("probes/succeeded", describeCounts(probes));
  // Each of these failures explains the later ones.
  if (answers !== undefined && !Object.keys(answers).some(isSuccess))
    yield countOf("requests/succeeded", describeFailedRequests(answers, probes));
  else if (hasOnlyFailures(clients)) yield countOf("clients/finished", describeCounts(clients!));
  else if (totalOf(writes) >= RESPONSES_MIN && hasOnlyFailures(writes) && !isExpected(writes, tally))
    yield countOf("writes/succeeded", describeCounts(writes));
  else if (!isProbeSilent) {
    const failed = describeFailedRoutes(tally);
    if (failed !== null) yield countOf("routes/succeeded", failed);
    if (hasMostlyServerErrors(tally)) yield countOf("responses/served", describeCounts(tally.beforeFaults!));
    const hanging = Object.entries(tally.unanswered ?? {}).map(([route, count]) => describeCounts({ [route]: count }));
    if (hanging.length > 0) yield countOf("requests/answered", joinNames(hanging, ROUTES_NAMED));
  }
}

function isExpected(counts: CountsOf, { expected = [] }: ClientTally): boolean {
  return expected.some((status) => status in counts);
}

function describeFailedRequests(answers: CountsOf, probes: CountsOf | undefined): string {
  if (Object.keys(answers).length === 0) return "no request was made";
  const all = { ...answers, ...probes };
  // If most requests get no answer, the program probably listens on a port that does not speak HTTP.
  const isSilent =
    (all["not listening"] ?? 0) > (all[NO_ANSWER] ?? 0) && Object.keys(all).every((label) => /^\D/.test(label));
  return `${isSilent ? "the program never listened on a port" : "no request succeeded"} (${describeCounts(answers)})`;
}

/** Matches the routes that change data. Logging in does not count. */
const WRITE = /^(POST|PUT|PATCH|DELETE) (?!.*\/(log|sign)-?(in|out)$)/i;
/** The first words of gRPC methods that change no data. */
const GRPC_READ =
  /^(batch |multi )?(get|list|read|range|scan|query|find|search|fetch|look ?up|count|exists|has|describe|watch|subscribe|status|stats|info|version|health|ready|check|ping|log ?in|authenticate)\b/i;

/** Whether a route may change data. For gRPC, `CheckStock` is a read, but `Checkout` and `CheckAndSet` are not. */
function isWrite(route: string): boolean {
  const method = /^gRPC (?:.*\/)?(\w+)$/.exec(route)?.[1];
  if (method === undefined) return WRITE.test(route);
  const words = method.replace(/_|(?<=[a-z])(?=[A-Z\d])/g, " ");
  return !GRPC_READ.test(words) || / (and|or|modify) |^check (in|out)\b/i.test(words);
}
