/** The kinds of remarks, with their wording. A remark stands beside a verdict: it explains it, and never changes it. */
import { pluralize } from "../narration/numbers.ts";
import { joinNames } from "../narration/text.ts";

export interface RemarkKind {
  /**
   * Returns the full sentence, for result files and `--verbose`. Without this function, the sentence is the detail, or
   * else the subject.
   *
   * @param subject all names of the subject, as a list in words
   */
  sentence?(subject: string, detail: string, names: readonly string[]): string;
  /**
   * Returns the one line that the ordinary screen has for all remarks of the kind. Without this function, only
   * `--verbose` shows the kind.
   *
   * @param subjects as many of the subjects as fit into the line, and the number of the others
   * @param count the number of all subjects
   */
  line?(subjects: string, count: number): string;
  /** Set if the subjects are ids of properties, which the line replaces by their names. */
  readonly isOfProperties?: true;
  /** Set if the subjects are clauses, of which the line quotes only the first. */
  readonly isOfClauses?: true;
}

/** A line only counts more properties than this. */
const NAMED_MAX = 3;

/** The kinds that have a line come in the order of their importance, because a screen has room for only a few. */
export const REMARKS = {
  // Signs that the test checks less than the user thinks.
  "property/doubted": { line: (doubts) => doubts, isOfClauses: true },
  "host/unknown": {
    sentence: (name) =>
      `lookups of ${name} fail, because the hosts are named n1, n2 and so on, and the option services has no such key`,
    line: (names) => `Lookups of ${names} fail; the hosts are n1, n2 and so on, and the keys of services`,
  },
  "port/ambiguous": {
    sentence: (ports) =>
      `the program listens on the ports ${ports}, and requests go to the first; the option port chooses another`,
    line: (ports) => `Requests go to the first of the ports ${ports}; the option port chooses another`,
  },
  "manifests/not-applied": {
    sentence: (message) => `the cluster lacks an object of the manifests: ${message}`,
    line: (messages) => `The cluster lacks an object: ${messages}`,
    isOfClauses: true,
  },
  "workloads/exhausted": {
    sentence: () => "no workload works even without faults, so later runs may have been left out",
    line: () => "No workload works even without faults, so later runs may have been left out",
  },
  "workload/blocked": {
    sentence: (step, obstacle) => `nothing is tested ${step} or later, because ${obstacle}`,
    line: (steps) => `Nothing is tested from this point on: ${steps}`,
    isOfClauses: true,
  },
  "container/unanswered": { line: (calls) => calls, isOfClauses: true },
  "property/tolerated": {
    sentence: (_, __, ids) => `the scenario tolerates violations of ${ids.join(", ")}`,
    line: (names) => `A scenario tolerates violations of ${names}`,
    isOfProperties: true,
  },
  "program/exited": {
    sentence: (error) => `mayExit allows that a program ended with "${error}"`,
    line: (errors) => `mayExit allows that a program ended with: ${errors}`,
    isOfClauses: true,
  },
  "finding/gone": {
    sentence: (file) => `the known bug in ${file} no longer occurs; if it is fixed, delete that file`,
    line: (files) => `Known bugs that no longer occur, and whose records you can delete: ${files}`,
  },
  "violation/consequence": {
    sentence: (id, first) => `${id} is violated after ${first}, and may be its consequence`,
    line: (names) => `Also violated, perhaps as a consequence: ${names}`,
    isOfProperties: true,
  },
  "variation/other-violation": {
    sentence: (id, saved) => `a variation of a saved failure of ${saved} violates ${id} instead`,
    line: (names) => `A variation of a saved failure violates ${names} instead`,
    isOfProperties: true,
  },

  /** A sentence from a user's hook, or from the result of a release that had no kinds. */
  other: { line: (sentences) => sentences, isOfClauses: true },

  // What ran, and what did not.
  "components/real": { line: (components) => `Real code ran for ${components}; everything else is a model` },
  "scenarios/need-real": {
    sentence: (_, __, files) => `These files did not run, because they need --real or --compare: ${files.join(", ")}`,
    line: (_, count) => `${pluralize(count, "saved scenario")} did not run without --real or --compare`,
  },
  "properties/skipped": {
    sentence: (_, __, ids) =>
      `these properties do not apply to the chosen runs, and --json lists them all as skippedProperties: ${ids.join(", ")}`,
    line: (names, count) =>
      count <= NAMED_MAX
        ? `Not checked in these runs: ${names}`
        : `${count} properties do not apply to these runs; --json names them`,
  },
  "properties/not-for-real": {
    sentence: (_, reason, ids) => `these properties are not checked, because ${reason}: ${ids.join(", ")}`,
    line: (_, count) => `${pluralize(count, "property", "properties")} of the model cannot be checked on the real code`,
  },
  "findings/unrecognized": {
    sentence: (_, origin, ids) =>
      `these known findings are not recognized, because their fixes do not fit ${origin}: ${ids.join(", ")}`,
    line: (ids) => `These known findings are not recognized in this version: ${ids}`,
  },
  "scenario/missed-actions": {
    line: (files) => `Something did not happen in ${files}, which is no failure`,
  },
  "regression/missed-actions": { line: (actions) => `Normal after a fix: ${actions}`, isOfClauses: true },
  "scenario/missed-write": {
    sentence: (write, kind) => `a fault ${kind} is not injected, because the operator never sends "${write}"`,
    line: (writes) => `A fault is not injected, because the operator never sends ${writes}`,
  },
  "scenario/replaced-rule": {
    sentence: () => "a trigger waits for a rule of a replaced model, which the real code does not report",
    line: () => "A trigger waits for a rule of a model, which the real code does not report",
  },
  "scenario/own-manifests": {
    sentence: (object) =>
      `a scenario has its own ${object}, which differs from the simulation's manifests; without \`system.objects\` and \`usesManifests\`, it follows them`,
    line: (objects) => `A saved scenario differs from the manifests in ${objects}`,
  },
  "script/skipped-events": { line: (events) => `Impossible events are skipped, first at ${events}`, isOfClauses: true },
  "script/no-heal": {
    sentence: () => "a script ends without a heal, so liveness was not checked in it",
    line: () => "A saved or scripted scenario ends before its faults do, so only its safety was checked",
  },
  "reads/unchecked": {
    sentence: () => "reads during the faults are not checked, because keyValue.linearizable is false",
    line: () => "Reads during the faults are not checked, because keyValue.linearizable is false",
  },
  "timers/too-costly": {
    sentence: (_, __, timers) => `no fault outlasts ${joinNames(timers, 4)}. A longer chaosMs makes room for that`,
    line: (timers) => `No fault outlasts ${timers}; set a longer chaosMs`,
  },
  "timers/beyond-faults": {
    sentence: (_, __, timers) => `no fault outlasts ${joinNames(timers, 4)}, because chaosMs is too short`,
    line: (timers) => `No fault outlasts ${timers}, because chaosMs is too short`,
  },
  "timers/beyond-settling": {
    sentence: (_, __, timers) =>
      `runs do not wait for ${joinNames(timers, 4)} after the faults, because settleMs is too short`,
    line: (timers) => `Runs do not wait for ${timers}, because settleMs is too short`,
  },
  "fault-points/untried": { line: () => "Some faults at the operator's writes were not tried; more runs try them" },
  "workloads/unreached": { line: (_, count) => `Only more runs reach ${pluralize(count, "more workload")}` },
  "assertions/unlisted": {
    sentence: (_, reason) => `${reason} that no run reaches are not known`,
    line: () => "Some assertions are known only if a run reaches them, so untested ones are not reported",
  },
  "build/without-cgo": {
    sentence: (_, __, packages) => `built as with CGO_ENABLED=0, without the cgo files of ${joinNames(packages)}`,
    line: (packages) => `The program was built without the cgo files of ${packages}`,
  },

  // The assumptions of verify.
  "verify/some-properties": { line: () => "Only some properties are verified; seatrial run checks all" },
  "verify/sampled-requests": {
    sentence: (requests, values) => `${requests} ${values}`,
    line: () => "Requests have only sampled values, not all that their arbitrary can give",
  },
  "verify/other-faults": {
    sentence: (_, __, kinds) => `only run injects these faults: ${kinds.join(", ")}`,
    line: (kinds) => `Only seatrial run injects these faults: ${kinds}`,
  },
  "verify/exact-timers": {
    sentence: () =>
      "the result relies on timers that keep their durations exactly, on clocks without drift, and on syncs that take no time",
    line: () => "Assumes exact timers, clocks without drift, and disk syncs that take no time",
  },
  "verify/equal-clocks": {
    sentence: (_, steps) =>
      `all clocks are assumed to agree; time moves only to the earliest firing of a timer${steps}, and a paused process handles its late timers first`,
    line: () => "Assumes that all clocks agree, and that time moves only in certain steps",
  },
  "verify/symmetric-properties": {
    sentence: (_, __, groups) =>
      `the properties are assumed to judge the states of these processes alike: ${groups.join("; ")}`,
    line: (groups) => `Assumes that the properties treat these processes alike: ${groups}`,
  },
  "verify/liveness-by-runs": {
    sentence: (_, reason) =>
      `${reason}, so liveness is checked by one run from each state of the processes, which must converge in time`,
    line: () => "Liveness is checked by one run from each state, not for every order of events",
  },
  "verify/fairness": {
    sentence: () => "liveness assumes that after the faults no message or timer waits for ever",
    line: () => "Liveness assumes that after the faults no message or timer waits for ever",
  },
  "verify/prompt-messages": {
    sentence: (_, order) =>
      `liveness assumes that after the faults no message or timer waits for ever, and that messages arrive before the next timer fires${order}`,
    line: () => "Liveness assumes that after the faults all timers fire, and messages arrive before the next one",
  },
  "verify/timed-liveness": {
    sentence: () =>
      "liveness relies on the durations of timers, and assumes that messages take no time after the faults",
    line: () => "Liveness relies on the durations of timers, and on instant messages after the faults",
  },
  "verify/circulating-messages": {
    sentence: () =>
      "some messages can circulate for ever; liveness assumes that at most two different ones outlast the faults",
    line: () => "Liveness assumes that at most two endlessly circulating messages outlast the faults",
  },
  "verify/untimely-states": {
    sentence: () =>
      "a state is assumed to be unreachable if the durations of timers rule out all its paths in the search",
    line: () => "Assumes that a state is unreachable if the timers rule out all paths that were found to it",
  },

  // The limits of the test of an operator.
  "operator/late-repair": {
    sentence: (time) => `a wrong state was repaired after ${time}; to demand an earlier repair, set \`settleMs\``,
    line: (times) => `A wrong state was repaired after ${times}; settleMs can demand an earlier repair`,
  },
  "operator/kinds-without-sample": {
    sentence: (kinds) => `no workload creates ${kinds}, of which there is no sample`,
    line: (kinds) => `Not tested, because there is no sample: ${kinds}`,
  },
  "operator/refused-step": {
    sentence: (refusal, step) => `${step}, ${refusal}`,
    line: (_, count) => `The cluster refused ${pluralize(count, "generated edit")} of the samples`,
  },
  "operator/forbidden": { line: (denials) => denials, isOfClauses: true },
  "operator/lasting-error": {
    sentence: (error) => `after a fault, the operator logs an error for over a minute: ${error}`,
    line: (errors) => `An error lasts over a minute after a fault: ${errors}`,
    isOfClauses: true,
  },
  "reconciler/lasting-error": {
    sentence: (error) => `in a state that desired accepts, ${error}`,
    line: (errors) => `In a state that desired accepts, ${errors}`,
    isOfClauses: true,
  },
  "operator/webhooks-uncalled": {
    sentence: (object, reason) => `${object}: ${reason}`,
    line: (objects) => `Some webhooks of ${objects} are not called`,
  },
  "manifests/no-effect": {
    sentence: (part, reason) => `${part} has no effect: ${reason}`,
    line: (parts) => `Not simulated: ${parts}`,
  },
  "operator/missing-setting": {
    sentence: (object) => `the operator gets nothing from the missing ${object}`,
    line: (objects) => `The operator gets nothing from the missing ${objects}`,
  },
  "operator/masked-secret": {
    sentence: (name) => `the operator gets *** for the values of the Secret ${name}`,
    line: (names) => `The operator gets *** for the values of the Secret ${names}`,
  },
  "operator/shell": {
    sentence: () => "the operator's container starts a shell, so the program gets no arguments from it",
    line: () => "The operator's container starts a shell, so the program gets no arguments from it",
  },
  "operator/placeholder": {
    sentence: (_, effect) => `${effect}, unless the option args or env overrides it`,
    line: (names) => `The manifest has placeholders, which args or env can set: ${names}`,
  },
  "operator/chosen-deployment": {
    sentence: (chosen, others) =>
      `the program runs in place of the Deployment ${chosen}, because of its name; the option deployment can choose ${others} instead`,
    line: (chosen) => `The program replaces the Deployment ${chosen}; see the option deployment`,
  },
  "operator/other-installation": {
    sentence: (chosen, first) => `the operator is installed from ${chosen}, because ${first} cannot be applied`,
    line: (chosen) => `The operator is installed from ${chosen}, because the default cannot be applied`,
  },
  "operator/unedited": {
    sentence: (_, __, objects) => `no workload edits ${joinNames(objects, 3)} of the manifests, which no sample names`,
    line: (objects) => `No run edits ${objects}, which no sample names`,
  },
  "operator/unchanged-watches": {
    sentence: (_, __, resources) =>
      `the operator watches ${joinNames(resources)}, but no tested step creates or patches one`,
    line: (resources) => `The operator watches ${resources}, but no run changes one`,
  },
  "operator/no-pod-loss": {
    sentence: () =>
      "the loss of some pods is not tested: they have no distinct, stable name, exist from the start, or come from scheduled work",
    line: () => "The loss of some pods is not tested, such as those without a stable name",
  },
  "operator/one-pod-loss": {
    sentence: () => "a sample has several pods, and the loss of only one of them is tested",
    line: () => "A sample has several pods, and the loss of only one of them is tested",
  },
  "operator/later-work": {
    sentence: () =>
      'work that is scheduled more than 5 min after a creation is not seen, unless `resources` has a step such as { wait: "1h" }',
    line: () => 'Work that is scheduled over 5 min ahead needs a step such as { wait: "1h" } in resources',
  },
  "operator/count-in-range": {
    line: () => "Another number of objects than without faults is accepted, because the spec allows it",
  },
  "operator/regular-writes": {
    sentence: (_, __, writes) =>
      `the operator repeats ${joinNames(writes)} for ever, even without faults, so that counts as regular work`,
    line: (writes) => `Accepted as regular work: the operator repeats ${writes} for ever`,
  },
  "operator/unsteady-count": {
    sentence: (objects) => `fault-free runs create different numbers of ${objects}, so any of them is accepted`,
    line: (objects) => `Even without faults, the number of ${objects} varies, so any is accepted`,
  },
  "operator/accepted-difference": {
    sentence: (difference, reason) => `a difference is accepted, because ${reason}${difference && `: ${difference}`}`,
    line: () => "Some differences from the runs without faults are accepted as harmless",
  },

  // Advice that concerns every test of its kind, or only its speed.
  "timers/unseen": {
    sentence: (_, advice) =>
      `faults may be too short to outlast deadlines in memory or files, or timers that start after a fault; ${advice}`,
    line: () => "Faults may be too short for long timeouts in the program; chaosMs sets their length",
  },
  "program/busy-loop": {
    sentence: (loop) => `${loop} seems to wait in a busy loop, so it is suspended for 10 ms at a time`,
    line: (loops) => `Suspended for 10 ms at a time, as a busy loop: ${loops}`,
  },
  "runs/large-export": {
    sentence: (name) =>
      `runs are slow, because the large export ${name} is copied after every step; export only what the properties read`,
    line: (names) => `Runs are slow, because these large exports are copied at every step: ${names}`,
  },
  "runs/slow": {
    sentence: (reason) => `runs are slow, because ${reason}`,
    line: (reasons) => `Runs are slow, because ${reasons}`,
    isOfClauses: true,
  },
  "comparison/kept-difference": {
    sentence: (difference) => `a model differs from the real controller on purpose: ${difference}`,
    line: (differences) => `A model differs on purpose: ${differences}`,
    isOfClauses: true,
  },
  "comparison/partial": {
    sentence: () =>
      "some syncs were not compared with the model: those of the garbage collector, those for the pods that no Job counts, and those of an object after a failed read, after a failure among parallel requests, after a sync at the very end of a delay, after a lasting difference that is kept on purpose, or after the two had chosen different pods to delete",
    line: () => "Some syncs of the real controllers were not compared with the model",
  },
  "fault/served": {
    sentence: (name, effect) => `the Fault ${name} took effect ${effect}`,
    line: (faults) => `These faults took effect: ${faults}`,
  },

  // Only --verbose shows how seatrial has worked.
  "component/alone": {
    sentence: (_, checked) => `one component runs alone on the objects of the scenario, and ${checked}`,
  },
  "search/omitted": { sentence: (noun, reason) => `${noun}s were left out, because ${reason}` },
  "search/ended-early": { sentence: (noun, count) => `a group of ${noun}s ended early, after ${count} violations` },
  "verify/no-symmetry": { sentence: (names, how) => `symmetry was not used, because ${names} ${how}` },
  "verify/sampled": { sentence: (attempts, found) => `without bounds, ${attempts} found ${found}` },
  "operator/campaign": { sentence: (name, scope) => `the campaign is "${name}": ${scope}` },
  "operator/undefined-resource": {
    sentence: (denial) => `${denial}, but the cluster does not define that resource either`,
  },
  "operator/samples-by-file": { sentence: (_, mistake) => `samples are read file by file: ${mistake}` },
  "operator/no-prometheus": {
    sentence: (_, __, kinds) => `the cluster has no Prometheus operator, and so no ${joinNames(kinds)}`,
  },
  "liveness/partial": { sentence: (_, reasons) => `liveness was checked only in part where ${reasons}` },
  /** A sentence that a property declares as its `blindSpot`. */
  "property/blind-spot": {},

  // The ordinary screen has other places for these: the verdict line, and the list of properties.
  "campaign/part": { sentence: (shard) => `This is shard ${shard}. Add up all shards with seatrial report` },
  "campaign/time-up": { sentence: () => "Stopped when the time was up. The number of runs depends on this machine" },
  "campaign/continued": { sentence: (reasons) => `made more runs than planned, because ${reasons}` },
  "campaign/bailed": { sentence: () => "Stopped at the first violation (--bail)" },
  "violation/preexisting": {},
  "verify/unreached": { sentence: (_, search, ids) => `no ${search} reached ${joinNames(ids)}` },
  "verify/extent": {},
} as const satisfies Readonly<Record<string, RemarkKind>>;

export type RemarkKindId = keyof typeof REMARKS;
