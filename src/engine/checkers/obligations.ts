import { pluralize } from "../narration/numbers.ts";
import { addCounts } from "../simulator/collections.ts";
import { CHANGE_OBLIGATIONS } from "./change-obligations.ts";
import { CONTROLLER_OBLIGATIONS } from "./controller-obligations.ts";
import type { RemarkKindId } from "./remark-kinds.ts";

/**
 * A `part` is a shard or a few given scenarios, and a `side-search` is a campaign that the user has limited to one. Any
 * other test is `whole`, however few runs it has.
 */
export type TestSize = "part" | "side-search" | "whole";

export interface Obligation {
  /** Says in one sentence what must happen. */
  readonly text: string;
  /** Says in one sentence what to do if it did not happen. */
  readonly remedy: string;
  /**
   * Whether a test that does not meet the obligation is undecided, or passes with a limited extent. `extent` is for
   * limits that the user has chosen. If seatrial has skipped or assumed something, the test is undecided.
   */
  readonly unmet: "undecided" | "extent";
  /** Set if even a part of a test is undecided without the obligation. By default, only a whole test needs it. */
  readonly sizeMin?: "part";
  /** Set if a few runs may miss the obligation by chance. A small campaign then makes further runs. */
  readonly mayNeedMoreRuns?: true;
  /** Set if other problems often cause this one, so that a report names it only if there is no other. */
  readonly isSecondary?: true;
  /** Says what did not happen, as a clause. Without this function, the subject is that clause. */
  reason?(subject: string, runs: number): string;
  /** Returns the nouns that follow "without" in the verdict line of a pass. */
  without?(subjects: readonly string[]): readonly string[];
  /** Returns the words that follow "with" in that line. */
  with?(subjects: readonly string[]): string;
  /** Set if a pass also prints the reason, as a remark of this kind. */
  readonly remark?: RemarkKindId;
  /** Set if nearly every run meets the obligation, so that even the pass of a single scenario mentions it. */
  readonly isOfEveryRun?: true;
  /** The type of the error in a JUnit report. Defaults to `untested`. */
  readonly type?: "no-runs" | "unreached" | "unverified";
}

function doubtedCondition(): string {
  return "a condition that may check nothing";
}

/** Stands between the id of a property that never failed and the probable cause, if the trial has found one. */
export const CAUSE_SEPARATOR = ": ";

export const OBLIGATIONS = {
  "runs/made": {
    text: "At least one run or search has a result.",
    remedy: "Give more runs or more time.",
    unmet: "undecided",
    sizeMin: "part",
    type: "no-runs",
    reason: () => "no run was made",
  },
  "runs/generated": {
    text: "A campaign that plans generated runs makes at least one.",
    remedy: "Give more time.",
    unmet: "undecided",
    sizeMin: "part",
    type: "no-runs",
    reason: () => "none of the generated runs was made",
  },
  "runs/in-time": {
    text: "The time of the command suffices for every saved scenario, and for the first runs of each campaign.",
    remedy: "Raise --time. To leave out the saved scenarios, add --no-corpus.",
    unmet: "undecided",
    sizeMin: "part",
    reason: (work) => `the time was up before ${work}`,
  },
  "runs/planned": {
    text: "Every planned run and saved scenario has a result, unless the campaign was stopped.",
    remedy: "Run the campaign again, and report a bug of seatrial if that does not help.",
    unmet: "undecided",
    sizeMin: "part",
    reason: (share) => `the totals do not add up: ${share} have a result`,
  },
  "system/identified": {
    text: "A shard or a queue's command has a fingerprint, which shows whether other machines test the same system.",
    remedy: "Raise --run-timeout if the runs are slow. To see an error, use run without --shard, --queue and --search.",
    unmet: "undecided",
    sizeMin: "part",
    reason: (cause) => `no fingerprint shows that all machines test the same system, because ${cause}`,
  },
  "runs/past-preexisting": {
    text: "With --base and at least ten runs, three quarters of them meet no pre-existing violation, or go on past it.",
    remedy: "Fix the pre-existing violation, or record it: add --known REASON to its replay command.",
    unmet: "undecided",
    reason: (ended, runs) =>
      `${ended} of ${pluralize(runs, "run")} ended at a pre-existing violation, which may hide a new one`,
  },
  "runs/past-known": {
    text: "Of at least ten runs, a quarter meet no recorded bug, or go on past it.",
    remedy: "Fix the bug, or leave the requests or faults that cause it out of the simulation.",
    unmet: "undecided",
    reason: (ended, runs) => `${ended} of ${pluralize(runs, "run")} ended at an old bug, so they have tested little`,
  },
  "finding/as-frequent": {
    text: "No recorded bug is clearly more frequent than its record says.",
    remedy:
      "Look for the change that has caused the rise. To accept it, run replay with the record and --known REASON.",
    unmet: "undecided",
    reason: (rise) => `a known bug has become more frequent, and may hide a new one: ${rise}`,
  },
  ...CHANGE_OBLIGATIONS,
  "search/attempted": {
    text: "Each search of the suite makes an attempt.",
    remedy: "Make more runs, and do not limit the campaign to one search.",
    unmet: "extent",
    without: (nouns) => nouns.map((noun) => `${noun}s`),
  },
  "search/chosen": {
    text: "The search that --search or --component names makes an attempt.",
    remedy: "Give more --runs.",
    unmet: "undecided",
    reason: (noun, runs) => `no ${noun} belongs to the first ${pluralize(runs, "run number")}`,
  },
  "fault/any": {
    text: "Some fault is injected.",
    remedy: "Remove the option faults, or make more runs.",
    unmet: "extent",
    without: () => ["faults"],
  },
  "fault/possible": {
    text: "Each kind in the option faults can be injected. If no run had it, further scenarios try it.",
    remedy:
      "Remove that kind, or add what it needs: hosts, connections, disk calls, or a process that the option failures lets stay down.",
    unmet: "undecided",
    sizeMin: "part",
    reason: (kind) => `the option faults lists ${kind}, which could not be injected into this system`,
  },
  "fault/explorable": {
    text: "The searches of verify cover each kind in the option faults.",
    remedy: "Verify a simulation without that kind of fault.",
    unmet: "undecided",
    sizeMin: "part",
    reason: (kind) => `the option faults lists ${kind}, which only run can inject`,
  },
  "fault/drawn": {
    text: "Some run injects each kind in the option faults.",
    remedy: "Make more runs, or remove that kind from the option faults.",
    unmet: "undecided",
    mayNeedMoreRuns: true,
    reason: (kind, runs) => `the option faults lists ${kind}, which none of ${pluralize(runs, "run")} injected`,
  },
  "fault/injected": {
    text: "With --search and in verify, the searches inject each kind in the option faults.",
    remedy: "Use run without --search.",
    unmet: "extent",
    without: (kinds) => kinds.map((kind) => `the fault ${kind}`),
  },
  "fault/stay-down": {
    text: "If the option failures lets processes stay down, some process does.",
    remedy:
      "Allow the fault crash or kill, and make more runs. Give verify more time, or a bound on crashes of at least 1.",
    unmet: "undecided",
    mayNeedMoreRuns: true,
    reason: () => "the option failures lets processes stay down, but none did in any run or complete search",
  },
  ...CONTROLLER_OBLIGATIONS,
  "part/included": {
    text: "The test has its usual parts, such as the corpus, requests, and faults that outlast the longest timers.",
    remedy: "Change the option that leaves the part out.",
    unmet: "extent",
    without: (parts) => parts,
  },
  "timers/outlasted": {
    text: "Unless the option chaosMs is set, the runs have room for a fault that outlasts each timer that seatrial has seen.",
    remedy: "Set chaosMs to that value. To test the longest timers too, set it to several times their length.",
    unmet: "undecided",
    reason: (ms) => `no fault outlasts the longest timers; to accept that, set chaosMs: ${ms}`,
    without: () => ["the longest timers"],
  },
  "liveness/checked": {
    text: "Some run is not exempt from the liveness properties.",
    remedy: "Use faults from which the system can recover.",
    unmet: "undecided",
    mayNeedMoreRuns: true,
    isOfEveryRun: true,
    reason: () => "every run was exempt from the liveness properties",
    without: () => ["liveness"],
  },
  "situation/reached": {
    text: "Some run reaches each sometimes property of your simulation.",
    remedy:
      "Correct the condition, or add the requests and faults that lead to the situation. If it is only rare, make more runs.",
    unmet: "undecided",
    mayNeedMoreRuns: true,
    type: "unreached",
    reason: (id, runs) => `none of ${pluralize(runs, "run")} reached ${id}`,
  },
  "property/exercised": {
    text: "Each ready-made invariant has something to check, such as an acknowledged write, or content that changes.",
    remedy:
      "Compare the invariant's functions with the requests, answers and states of the system: what they return must change. If they fit, make more runs.",
    unmet: "undecided",
    mayNeedMoreRuns: true,
    type: "unreached",
    reason: (id, runs) => `${id} had nothing to check in any of ${pluralize(runs, "run")}`,
  },
  "property/read": {
    text: "The operations that linearizable checks include a read.",
    remedy: "Send requests that read, and let the invariant's function return an operation for them.",
    unmet: "undecided",
    mayNeedMoreRuns: true,
    type: "unreached",
    reason: (id, runs) =>
      `${id} had nothing to check in any of ${pluralize(runs, "run")}: there were writes, but no reads`,
  },
  "property/declared": {
    text: "In a campaign of component runs alone, each property that you add to a built-in suite declares its components.",
    remedy: 'Give the property the field components: a list such as ["job"], or "cluster" if it needs a whole cluster.',
    unmet: "undecided",
    sizeMin: "part",
    reason: (id) => `no run checked ${id}, because it has no field components that says where it applies`,
  },
  "raft/entries-compared": {
    text: "In some run of your Raft, most entries are still in the log after the step that commits them.",
    remedy:
      "Compact the log less often, or give the option raft the form with snapshots, which compares the states of the members.",
    unmet: "undecided",
    mayNeedMoreRuns: true,
    reason: (group) =>
      `most entries${group && ` of ${group}`} were committed and compacted in one step, so they were not compared`,
    without: () => ["a comparison of the compacted entries"],
  },
  "member/restarted": {
    text: "A library or a Maelstrom node that writes files is restarted, unless its options say otherwise.",
    remedy: "Set durable: true if those files hold the state of a member, and durable: false if they do not.",
    unmet: "undecided",
    reason: () => "the members write files but sync none, so no run restarted them",
    without: () => ["restarts"],
  },
  "requests/succeeded": {
    text: "Some request to a program gets a status below 400.",
    remedy: "Check the requests, and the program's port and output.",
    unmet: "undecided",
    isOfEveryRun: true,
    without: () => ["a successful request"],
  },
  "clients/finished": {
    text: "Some client function runs to its end.",
    remedy: "Let the client retry, or check the answers that it expects.",
    unmet: "undecided",
    isOfEveryRun: true,
    reason: (counts) => `no client ran to its end (${counts})`,
    without: () => ["a finished client"],
  },
  "writes/succeeded": {
    text: "If at least three writes to a program are answered, one succeeds.",
    remedy: "Check the paths, bodies and credentials of the writes.",
    unmet: "undecided",
    isOfEveryRun: true,
    reason: (counts) => `no write succeeded (${counts})`,
    without: () => ["a successful write"],
  },
  "probes/succeeded": {
    text: "Some probe of a program gets a status below 500.",
    remedy: "Check the probe, and the program's output.",
    unmet: "undecided",
    isOfEveryRun: true,
    reason: (counts) => `no probe succeeded (${counts})`,
    without: () => ["a successful probe"],
  },
  "routes/succeeded": {
    text: "The probe, and each route with at least three responses, gets a status below 400 or an expected one.",
    remedy: "Correct those requests. If they are meant to fail, list their statuses in the option expectedStatuses.",
    unmet: "undecided",
    mayNeedMoreRuns: true,
    reason: (routes) => `${routes} never succeeded`,
  },
  "responses/served": {
    text: "At most half of the responses before the first fault are unexpected server errors.",
    remedy:
      "Check the program's output. If the errors are intended, list their statuses in the option expectedStatuses.",
    unmet: "undecided",
    mayNeedMoreRuns: true,
    reason: (counts) => `most responses were server errors even before any fault (${counts})`,
  },
  "requests/answered": {
    text: "Before the first fault, a route that has succeeded on a host answers each further request within 10 s.",
    remedy: 'Answer every request. If some are meant to hang, add "no answer" to the option expectedStatuses.',
    unmet: "undecided",
    reason: (routes) => `requests got no answer for 10 s, although no fault had happened (${routes})`,
  },
  "port/reachable": {
    text: "No host connects to a port on which another host listens only for localhost.",
    remedy: "Listen on 0.0.0.0, or list the host in the option localhost.",
    unmet: "undecided",
    reason: (address) => `connections to ${address} were refused, because the program listens only on localhost`,
  },
  "host/reached": {
    text: "If a simulation has several hosts or services, and the lookup of a short name fails, some program contacts another one.",
    remedy:
      "Give the program the names n1, n2 and so on for its peers, and define other names in the option services. If the hosts never meet, set nodes to 1.",
    unmet: "undecided",
    mayNeedMoreRuns: true,
    reason: () => "lookups of names failed, and no program contacted another host",
  },
  "message/received": {
    text: "If a simulation has several processes and a machine with the handler receive, some message arrives.",
    remedy: "Let the processes send messages, and give verify the bounds for that. If they need none, remove receive.",
    unmet: "undecided",
    mayNeedMoreRuns: true,
    reason: () => "no process received a message",
  },
  "search/complete": {
    text: "Each exhaustive search that was asked for finishes, including its check of liveness.",
    remedy: "Give smaller bounds, or more time or memory.",
    unmet: "undecided",
    sizeMin: "part",
    type: "unverified",
  },
  "search/active": {
    text: "The bounds of verify let the protocol work.",
    remedy: "Raise the bound that the report names.",
    unmet: "undecided",
    sizeMin: "part",
    type: "unverified",
  },
  "search/judged": {
    text: "The searches of verify can judge each property.",
    remedy: "Change the property as the report says, or test it with run.",
    unmet: "undecided",
    sizeMin: "part",
    type: "unverified",
  },
  "search/reached": {
    text: "In verify, each invariant has something to check, and each situation is reached or may lie beyond the bounds.",
    remedy: "Give wider bounds, or correct the property.",
    unmet: "undecided",
    sizeMin: "part",
    type: "unreached",
  },
  "search/situation": {
    text: "A complete search of verify reaches each situation.",
    remedy: "Give wider bounds, or more time.",
    unmet: "extent",
    with: (ids) => `${pluralize(ids.length, "property", "properties")} untested`,
  },
  "search/in-time": {
    text: "The search of each small world ends before the time is up.",
    remedy: "Give more time.",
    unmet: "extent",
    with: (worlds) => `${pluralize(worlds.length, "small world")} unfinished`,
  },
  "workload/running": {
    text: "In check, some workload resource has simulated pods.",
    remedy: "Add the workload resources to the manifests.",
    unmet: "undecided",
    sizeMin: "part",
  },
  "incident/finished": {
    text: "In check, each incident that was asked for has a target, and each one with a limit takes place and ends.",
    remedy: "Remove the obstacle that the report names, or the limit for that incident.",
    unmet: "undecided",
    sizeMin: "part",
  },
  "limit/measured": {
    text: "In check, the subject of each limit is measured, with its ports, backends and dependencies.",
    remedy: "Give the Service a pod, or state that it is optional.",
    unmet: "undecided",
    sizeMin: "part",
  },
  "limit/certain": {
    text: "In check, no limit rests on a guess, a default, a placement of pods, or a finding that the figures leave out, and each stated fact applies to something.",
    remedy:
      "Add the printed line to seatrial.expect if its claim is true. Otherwise, correct the fact or the manifests.",
    unmet: "undecided",
    sizeMin: "part",
  },
  "baseline/comparable": {
    text: "The baseline of check can tell whether each warning is new.",
    remedy: "Write the baseline again with this release.",
    unmet: "undecided",
    sizeMin: "part",
  },
  "property/can-fail": {
    text: "Each of your conditions and monitors fails for some damaged copy of the states that it has seen.",
    remedy:
      'Check the names and values that the condition looks for. If they are right, give the property a function damage that makes a state wrong, as in { ...always(…), damage: ([a]) => { a.state.status = "corrupt"; } }.',
    unmet: "undecided",
    sizeMin: "part",
    reason(subject) {
      const [id, ...cause] = subject.split(CAUSE_SEPARATOR);
      return [`${id} never failed, even on damaged states`, ...cause].join(CAUSE_SEPARATOR);
    },
  },
  "property/spelling": {
    text: "No condition or monitor looks for a field or a value that is a misspelling of one in the states.",
    remedy: "Correct the spelling. If it is right, give the property a function damage that makes a state wrong.",
    unmet: "undecided",
    sizeMin: "part",
  },
  "property/probed": {
    text: "The trial of your conditions on damaged states has a result.",
    remedy: "Let each condition return false instead of ending the process. If the runs are slow, raise --run-timeout.",
    unmet: "undecided",
    sizeMin: "part",
    reason: (cause) => `the conditions could not be tried on damaged states: ${cause}`,
  },
  "property/undoubted": {
    text: "Some run refutes each doubt that a monitor raises about its property.",
    remedy: "Correct the property, or add the requests and faults that give it something to check.",
    unmet: "undecided",
    mayNeedMoreRuns: true,
    with: doubtedCondition,
    remark: "property/doubted",
  },
  "history/succeeded": {
    text: "Some call of a recorded history succeeds.",
    remedy: "Check the system, and the fields that give the outcomes of the calls.",
    unmet: "undecided",
    sizeMin: "part",
    reason: () => "no call succeeded, so the history shows nothing",
  },
  "history/observed": {
    text: "Some answer in a history shows the effect of a write. With fewer than three writes to registers, a read that could have seen one is enough.",
    remedy: "Record reads that follow the writes.",
    unmet: "undecided",
    sizeMin: "part",
    reason: () => "no successful call observed a write, so the history shows nothing",
  },
  "history/elements-checked": {
    text: "The history of a set or a queue would show the loss of each acknowledged element.",
    remedy: "End the history with a read or a drain of each key, and let no drain time out.",
    unmet: "undecided",
    sizeMin: "part",
    reason: (elements) => `no answer shows whether ${elements} got lost`,
  },
  "history/keys-observed": {
    text: "For each key that a history writes, some answer shows the effect of a write.",
    remedy: "End the history with a read of each key.",
    unmet: "extent",
    with: (shares) => `${shares.join(" and ")} never observed`,
  },
  "history/answers-checked": {
    text: "Each answer in a history is checked.",
    remedy: "Give --allow-unchecked to accept a verdict on the other calls.",
    unmet: "undecided",
    sizeMin: "part",
    reason: (answers) => `${answers} could not be checked`,
  },
  "postgres/commits-probed": {
    text: "If a simulation has an invariant, the probe of Postgres runs between any two commits that write.",
    remedy: "Send each transaction as a request of its own, and do not commit within a procedure or a DO block.",
    unmet: "undecided",
    sizeMin: "part",
    reason: (host) => `${host} committed several transactions at once, so its probe missed the states between them`,
  },
  "postgres/probe-unblocked": {
    text: "If a simulation has an invariant, no table lock delays the probe of Postgres.",
    remedy:
      "Lock the table IN EXCLUSIVE MODE, which allows reads, and move migrations to the option schema. Or use eventually in place of always.",
    unmet: "undecided",
    sizeMin: "part",
    reason: (host) => `a table lock blocked the probe of ${host}, which may have missed a committed state`,
  },
} as const satisfies Readonly<Record<string, Obligation>>;

export type ObligationId = keyof typeof OBLIGATIONS;

/** How often each obligation was met. A key is an id, followed by a space and the subject if there is one. */
export type ObligationCounts = Readonly<Record<string, number>>;

/**
 * Declares an obligation, and says how often it was met.
 *
 * @param subject the thing that it concerns, such as a kind of fault or the id of a property
 */
export function countOf(id: ObligationId, subject = "", count = 0): ObligationCounts {
  return { [subject === "" ? id : `${id} ${subject}`]: count };
}

/** Declares an obligation for each of the subjects. */
export function unmetCounts(id: ObligationId, subjects: readonly string[] = []): ObligationCounts {
  return Object.assign({}, ...subjects.map((subject) => countOf(id, subject)));
}

/** Adds up the counts of several monitors, attempts or shards. Returns undefined if they have none. */
export function joinCounts(parts: Iterable<ObligationCounts | undefined>): ObligationCounts | undefined {
  let all: Record<string, number> | undefined;
  for (const part of parts) if (part !== undefined) all = addCounts(all ?? {}, part);
  return all !== undefined && Object.keys(all).length > 0 ? all : undefined;
}

/** Returns the counts of one obligation by its subjects. */
export function countsBySubject(counts: ObligationCounts | undefined, id: ObligationId): Record<string, number> {
  const own = Object.entries(counts ?? {}).filter(([key]) => key === id || key.startsWith(`${id} `));
  return Object.fromEntries(own.map(([key, count]) => [key.slice(id.length + 1), count]));
}

/** Returns the subjects for which an obligation is declared, but not met. */
export function unmetSubjects(counts: ObligationCounts | undefined, id: ObligationId): readonly string[] {
  return Object.entries(countsBySubject(counts, id)).flatMap(([subject, count]) => (count > 0 ? [] : subject));
}

/** The reverse of {@link countsBySubject}. */
export function countsOf(id: ObligationId, bySubject: Readonly<Record<string, number>> = {}): ObligationCounts {
  return Object.assign({}, ...Object.entries(bySubject).map(([subject, count]) => countOf(id, subject, count)));
}
