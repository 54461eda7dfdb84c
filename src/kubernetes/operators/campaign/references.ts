/**
 * Reference runs: the fault-free runs with which a scenario is compared. They depend only on the scenario's cluster and
 * user commands, so a scenario can be replayed and shrunk on its own, regardless of earlier runs.
 */
import { LruMap } from "toad-cache";
import { memoized } from "../../../../models/kernel/index.ts";
import type { KubectlResponse } from "../../../../models/kubectl/types.ts";
import type { ResourceName } from "../../../../models/machinery/api.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { keyFor } from "../../../../models/machinery/meta.ts";
import { resourceAmong } from "../../../../models/machinery/resources.ts";
import type { Property } from "../../../engine/checkers/property.ts";
import { requestId, runScenario } from "../../../engine/harness/run/run.ts";
import { decode } from "../../../engine/harness/suite/schema.ts";
import type { AnySuite } from "../../../engine/harness/suite/suite.ts";
import { sumBy } from "../../../engine/simulator/collections.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import { hashTexts } from "../../../engine/simulator/hash.ts";
import { ClockProfileSchema, DiskProfileSchema, NetworkProfileSchema } from "../../../engine/simulator/profiles.ts";
import type { ProcessView } from "../../../engine/simulator/system.ts";
import { firstUnsupportedCallOrStall, isProgramConfig } from "../../../programs/sandbox/node/machine.ts";
import { objectsStoredBy } from "../../cluster/scenario/operations.ts";
import { topologyOf } from "../../cluster/system/process-ids.ts";
import { unansweredIn } from "../cluster/pods/unanswered.ts";
import { requestLoopsOf } from "../cluster/request-loops.ts";
import type { OperatorTypes } from "../cluster/system.ts";
import { differenceInObjects, type Outcome } from "./comparison.ts";
import { lastMessageIn } from "./errors.ts";
import type { WriteFault } from "./faults.ts";
import type { IgnoreRules } from "./ignore.ts";
import { seenVariantsOf } from "./missed-steps.ts";
import { idOf, isCustom, isSameContent, keyOfId, resourceOfId } from "./objects.ts";
import type { Execution, ManagedPod, RecordedCall, RecordedWrite, Recorder, Snapshot } from "./recorder.ts";
import { type ClusterParts, recordingSuite } from "./recording.ts";
import { LASTING_US } from "./repeated-errors.ts";
import { deletesDerivedPod } from "./resources/pods.ts";
import { faultFreeLoopIn, hotLoopMonitor, patternOf, QUIET_US } from "./rest.ts";
import { ALL_VARIANTS, endMsOf, isCommand, isStep, REFERENCE_SEED, type Scenario, type Step } from "./scenario.ts";

/** The results of one fault-free reference run. They are plain data, because threads share them. */
export interface Reference {
  readonly outcome: Outcome;
  readonly answers: readonly (KubectlResponse | undefined)[];
  /** The operator's writes since the user's last command. The next four fields cover the same period. */
  readonly writes: readonly RecordedWrite[];
  readonly events: readonly RecordedWrite[];
  readonly calls: readonly RecordedCall[];
  readonly created: ReadonlySet<string>;
  readonly terminating: readonly ResourceName[];
  /** The resources that the operator watches, and therefore caches. */
  readonly watched: ReadonlySet<ResourceName>;
  /** The pods that the last command has led to, and whose loss the operator would notice. */
  readonly managedPods: readonly ManagedPod[];
  /** Whether the last command has deleted a pod that a built-in controller owns. */
  readonly losesDerivedPod: boolean;
  /** The time at which the run converged, after which nothing changed. */
  readonly restMs: number;
  /** The outcomes that the run has had after its fault phase. */
  readonly history: readonly Snapshot[];
  /** The writes that the operator was still repeating at the time limit, each as its verb and resource. */
  readonly regularWrites: ReadonlySet<string>;
  /** The error with which the operator's reconciles keep failing, or null. */
  readonly failure: string | null;
  /** The explanation of why the run tested nothing, if the operator wrote nothing; otherwise null. */
  readonly idleness: string | null;
  /** Whether the operator panicked, sent a request that its roles forbid, or repeated a request without a pause. */
  readonly hasDefect: boolean;
  /** The loop of writes at which the run was ended, or null. Every further run with its steps would repeat it slowly. */
  readonly loop: string | null;
  /** Whether the operator made a call or a request that cannot be simulated. */
  readonly hasUnsupportedCall: boolean;
  /** The error messages for the requests that the operator's roles did not allow. */
  readonly forbidden: ReadonlySet<string>;
  /** The causes of the reconcile errors that the operator has logged again and again. */
  readonly repeatedErrors: ReadonlySet<string>;
  readonly leaseSeconds: number | null;
  readonly lacksNodes: boolean;
}

/** The time at which the operator starts: 3 s into the run. */
const START_MS = 3000;

/** The number of reference runs that every run is compared with. Two are enough to show which fields are random. */
const FIRST_VARIANTS = 2;
/** The lengths of long reference runs are multiples of this, so that runs of similar lengths share one. */
const LENGTH_STEP_US = 90_000_000;
/** How long after a step the creation of a Job or pod can still get a slow answer. */
const CREATION_MS = 30_000;
const CACHED_MAX = 400;
/** The number of failures, with no progress after the last one, at which a reconcile is assumed never to succeed. */
const FAILURES_MIN = 5;
const SLOW_PODS = "the probes of pods begin too late for the time limit: raise `settleMs`";

type SlowAnswer = Extract<WriteFault, { readonly kind: "slowAnswer" }>;

export const CALM = {
  schedule: { kind: "timed" },
  network: decode(NetworkProfileSchema, {}, "a network"),
  disk: decode(DiskProfileSchema, {}, "a disk"),
  clock: decode(ClockProfileSchema, {}, "a clock"),
} as const;

const digestOf = memoized((system: Scenario["system"]) => hashTexts([JSON.stringify(system)]));

export class References {
  /** The reference runs of all worker threads, during a campaign that has several. */
  shared: Parameters<NonNullable<AnySuite["useSharedCache"]>>[0] = null;
  readonly #parts: ClusterParts;
  readonly #ignored: IgnoreRules;
  readonly #settleMs: number;
  readonly #cache = new LruMap<Reference>(CACHED_MAX);

  constructor(parts: ClusterParts, ignored: IgnoreRules, settleMs: number) {
    this.#parts = parts;
    this.#ignored = ignored;
    this.#settleMs = settleMs;
  }

  /** Returns the main reference run, from whose writes the fault points are derived. */
  main(scenario: Scenario): Reference {
    return this.#of(scenario, 0);
  }

  first(scenario: Scenario): readonly Reference[] {
    return Array.from({ length: FIRST_VARIANTS }, (_, variant) => this.#of(scenario, variant));
  }

  /**
   * Returns the full set of reference runs. A run in progress must not continue after this call, because a thread has
   * only one instance of a Go program per host.
   */
  all(scenario: Scenario): readonly Reference[] {
    return Array.from({ length: ALL_VARIANTS }, (_, variant) => this.#of(scenario, variant));
  }

  /** Returns the main reference run, continued at least until a time. It shows the operator's scheduled work. */
  until(scenario: Scenario, untilUs: number): Reference {
    return this.#of(scenario, 0, Math.ceil(untilUs / LENGTH_STEP_US) * LENGTH_STEP_US);
  }

  /**
   * Returns reference runs with the commands as the operator may have seen them, because it need not act on a state
   * that a fault has hidden from it.
   */
  withoutMissedSteps(scenario: Scenario): readonly Reference[] {
    const main = this.main(scenario);
    return seenVariantsOf(scenario)
      .map((workload) => this.main({ ...scenario, workload }))
      .filter((other) => other.failure === null && hasSameSpecs(other.outcome, main.outcome, scenario));
  }

  /**
   * Returns the reference runs without the last step, if that step deletes a pod that a built-in controller replaces.
   * An operator that a fault has delayed may find the new pod, and rightly start no failover. A single refused write
   * is no such delay.
   */
  withoutPodLoss(scenario: Scenario): readonly Reference[] {
    const steps = scenario.workload.filter(isStep);
    if (!this.main(scenario).losesDerivedPod) return [];
    const isDelayed =
      scenario.faults.length > 0 ||
      scenario.workload.some((one) => !isStep(one) && ("durationMs" in one || one.kind === "lostAnswer"));
    return isDelayed ? this.first({ ...scenario, workload: steps.slice(0, -1) }) : [];
  }

  /**
   * Returns a reference run in which the operator gets the answer to the creation of a Job or pod only after that has
   * finished. An operator may rightly treat an object that it first sees finished differently, and keep it, for example.
   * It loses neither its memory nor a write in this run, so the run does not explain the damage of a crash. Returns none
   * if the run differs from the others in more than these objects.
   *
   * @param finished the Jobs and pods that have finished, and that exist at the end only with or only without faults
   */
  withSlowAnswers(scenario: Scenario, finished: ReadonlyMap<string, Execution>): readonly Reference[] {
    if (finished.size === 0) return [];
    const steps = scenario.workload.filter(isStep);
    const delays = [...finished].map(
      ([id, { createdUs, finishedUs }]): SlowAnswer => ({
        kind: "slowAnswer",
        atMs: steps.findLast(({ atMs }) => atMs * 1000 <= createdUs)?.atMs ?? 0,
        write: { verb: "create", resource: resourceOfId(id), key: keyOfId(id), nth: 1 },
        durationMs: Math.ceil((finishedUs - createdUs) / 1_000_000) * 1000 + 1000,
      }),
    );
    const slow = this.#of(scenario, 0, 0, delays);
    const othersOf = ({ outcome }: Reference): Outcome => ({
      ...outcome,
      objects: new Map([...outcome.objects].filter(([id]) => !finished.has(id))),
    });
    const isAlike = differenceInObjects(othersOf(slow), this.all(scenario).map(othersOf)) === null;
    return slow.failure === null && isAlike ? [slow] : [];
  }

  #of(scenario: Scenario, variant: number, untilUs = 0, delays: readonly SlowAnswer[] = []): Reference {
    const steps = scenario.workload.filter(isStep);
    const { system, calendarStartMs, usesManifests, createdLater, kernel } = scenario;
    const inputs = [steps, calendarStartMs, usesManifests, createdLater, kernel?.tcpTimers === false];
    const key = hashTexts([digestOf(system), JSON.stringify([...inputs, variant, untilUs, delays])]);
    const run = () => this.#run(withDelays(this.#faultFree(scenario, steps, variant, untilUs), delays), untilUs);
    // Each thread makes its first run itself, so that all threads load the program at the same time.
    const shared = this.#cache.size === 0 ? null : this.shared;
    const reference = this.#cache.get(key) ?? shared?.get(key, run) ?? run();
    this.#cache.set(key, reference);
    return reference;
  }

  /**
   * Returns the scenario of the fault-free reference run with the index `variant`. The higher the index, the later the
   * processes start and the commands are given, so that times, UIDs and resource versions differ between the reference
   * runs.
   */
  #faultFree(scenario: Scenario, steps: readonly Step[], variant: number, untilUs: number): Scenario {
    const laterMs = variant * 2100;
    const late = (target: string, downMs: number): Fault => ({ kind: "kill", atMs: 0, target, downMs });
    const starts = [
      ...topologyOf(scenario.system).apiServers.map((id) => late(id, variant)),
      ...this.#parts.ids.map((id) => late(id, START_MS + laterMs)),
    ];
    const chaosMs = Math.max(START_MS, ...steps.map(endMsOf)) + laterMs + 1000;
    const { kernel, ...unvaried } = scenario;
    return {
      ...unvaried,
      ...(kernel?.tcpTimers === false && { kernel: { tcpTimers: false } }),
      ...CALM,
      seed: REFERENCE_SEED + variant,
      faults: variant === 0 ? [] : starts,
      workload: steps.map((step) => ({ ...step, atMs: step.atMs + laterMs })),
      phases: { chaosMs, settleMs: Math.max(this.#settleMs, untilUs / 1000 - chaosMs), stayDown: [] },
    };
  }

  #run(scenario: Scenario, untilUs: number): Reference {
    let recorder!: Recorder;
    let processes: readonly ProcessView<OperatorTypes>[] = [];
    const suite = recordingSuite(this.#parts, this.#ignored, (made, _, world) => {
      recorder = made;
      processes = world.processes;
      return { isBusy: () => false };
    });
    let repeatsRequest = false;
    const rests: Property<OperatorTypes> = {
      id: "reconciles",
      kind: "eventually",
      source: "a fault-free run ends when nothing changes any more",
      monitor: (context) => ({
        ...hotLoopMonitor(
          () => faultFreeLoopIn(recorder),
          (loop) => {
            context.violate(loop);
            // After a gap of the simulation, a violation only leaves the run undecided, and does not end it.
            context.abandon?.(loop);
          },
        ),
        pending() {
          const nowUs = context.now();
          if (nowUs < untilUs) return "the operator may have scheduled work";
          if (nowUs < recorder.probedUs) return "pods wait for their probes";
          return nowUs - recorder.activeUs < QUIET_US ? "objects change" : null;
        },
      }),
    };
    let undecidedReason: string | undefined;
    const properties = this.#parts.adapt([rests]).map<Property<OperatorTypes>>((property) => ({
      ...property,
      monitor(context) {
        const undecided = (reason: string) => {
          undecidedReason ??= reason;
          context.undecided(reason);
        };
        const monitor = property.monitor({ ...context, undecided });
        requestLoopsOf(context).onLoop(() => {
          repeatsRequest = true;
        });
        return monitor;
      },
    }));
    const { verdict, virtualUs } = runScenario({ ...suite, properties }, scenario);
    const steps = scenario.workload.filter(isStep);
    const answers = answersIn(scenario, recorder);
    const lastMs = steps.at(-1)?.atMs ?? 0;
    const restUs = recorder.activeUs;
    const gap = verdict.kind === "unknown" ? (undecidedReason ?? verdict.reason) : null;
    const loop = faultFreeLoopIn(recorder);
    const isLooping = loop !== null;
    const isCutShort =
      verdict.kind === "violated" && recorder.probedUs > Math.max(0, virtualUs - 2 * QUIET_US) && !isLooping;
    const [unanswered] = unansweredIn(processes);
    const explained = (why: string | null) =>
      why === null || unanswered === undefined ? why : `${unanswered}; ${why}`;
    return {
      outcome: recorder.outcome,
      answers,
      writes: recorder.writes.filter(({ atUs }) => atUs >= lastMs * 1000),
      events: recorder.events.filter(({ atUs }) => atUs >= lastMs * 1000),
      calls: recorder.calls.filter(({ atUs }) => atUs >= lastMs * 1000),
      created: recorder.recent.created,
      terminating: [...recorder.recent.terminating].filter((resource) => recorder.watched.has(resource)),
      watched: recorder.watched,
      managedPods: recorder.managedPods,
      losesDerivedPod: steps.slice(-1).some((step) => deletesDerivedPod(step, recorder.lostPods)),
      restMs: Math.ceil(restUs / 1000),
      history: recorder.history,
      regularWrites: isLooping || verdict.kind !== "violated" ? new Set() : regularWritesIn(recorder.writes, virtualUs),
      failure: gap ?? (isCutShort ? SLOW_PODS : explained(failureIn(recorder, virtualUs))),
      idleness: explained(idlenessIn(recorder, steps, answers)),
      loop,
      hasDefect: isLooping || recorder.panic !== null || recorder.denials.forbidden.size > 0 || repeatsRequest,
      hasUnsupportedCall: processes.some(
        ({ config }) => isProgramConfig(config) && firstUnsupportedCallOrStall(config)?.kind === "gap",
      ),
      forbidden: recorder.denials.forbidden,
      repeatedErrors: new Set(recorder.repeatedErrors.lasting(LASTING_US / 2).map(({ cause }) => cause)),
      leaseSeconds: recorder.leaseSeconds,
      lacksNodes: recorder.lacksNodes,
    };
  }
}

/** Adds slow answers to a fault-free scenario, and makes its fault phase long enough for all of them. */
function withDelays(calm: Scenario, delays: readonly SlowAnswer[]): Scenario {
  if (delays.length === 0) return calm;
  const chaosMs = calm.phases.chaosMs + sumBy(delays, ({ durationMs }) => durationMs + CREATION_MS);
  const workload = [...delays, ...calm.workload].sort((a, b) => a.atMs - b.atMs);
  return { ...calm, workload, phases: { ...calm.phases, chaosMs } };
}

/** The answer to each of the user's commands. */
export function answersIn({ workload }: Scenario, { answers }: Recorder): readonly (KubectlResponse | undefined)[] {
  return workload.flatMap((operation, i) => (isStep(operation) ? [answers.get(requestId(i, 0))] : []));
}

/** Returns the kinds of write that kept coming towards the end of a run. */
function regularWritesIn(writes: readonly RecordedWrite[], endUs: number): ReadonlySet<string> {
  const late = writes.filter(({ atUs, isVisible }) => isVisible && atUs > endUs - 3 * QUIET_US);
  const isRegular = (own: readonly RecordedWrite[]) => own.at(-1)!.atUs - own[0]!.atUs > QUIET_US;
  return new Set([...Map.groupBy(late, patternOf)].flatMap(([pattern, own]) => (isRegular(own) ? pattern : [])));
}

function failureIn({ errors, activeUs }: Recorder, endUs: number): string | null {
  const all = [...errors.values()];
  const exit = all.find(({ kind, count, atUs }) => kind === "exit" && count > 1 && atUs > endUs - QUIET_US);
  if (exit !== undefined) return `the operator ${exit.text}`;
  const error = all.findLast(
    ({ kind, count, atUs }) => kind === "reconcile" && count >= FAILURES_MIN && atUs >= activeUs,
  );
  return error === undefined ? null : `the operator keeps failing: ${error.text}`;
}

/** Describes the first of the user's commands that has failed; null if none has. */
export function refusalIn(answers: Reference["answers"]): string | null {
  const message = answers.find((answer) => answer?.kind === "failed")?.status.message;
  // Shorten the message, because webhooks quote whole pod templates.
  return message === undefined
    ? null
    : `the user's command is refused: ${message.replace(/: [[{].{200,}[\]}]:/, ": …:")}`;
}

function idlenessIn(
  { writes, errors, lastPrinted }: Recorder,
  steps: readonly Step[],
  answers: Reference["answers"],
): string | null {
  // Ignore the operator's writes at startup: they are not a reaction to a resource or an edit that comes later.
  const creation = steps.find(({ kind }) => kind === "apply" || kind === "create");
  const fromMs = (creation ?? steps.find(({ kind }) => kind === "patch"))?.atMs ?? 0;
  if (writes.some(({ atUs }) => atUs >= fromMs * 1000)) return null;
  const refusal = refusalIn(answers);
  if (refusal !== null) return refusal;
  const error = [...errors.values()].sort((a, b) => a.atUs - b.atUs).at(-1);
  if (error !== undefined) return `the operator changes no object; its last error is: ${error.text}`;
  const message = lastMessageIn(lastPrinted);
  return `the operator changes no object${message === null ? "" : `; its last message is: ${message}`}`;
}

/**
 * Whether the user has asked for the same at the end of both runs: the custom resources have the same specs, and the other
 * objects of the user's commands are equal.
 */
function hasSameSpecs(one: Outcome, other: Outcome, { workload }: Scenario): boolean {
  const specOf = ({ objects }: Outcome, id: string) => {
    const content = objects.get(id)?.[0];
    return typeof content === "object" && isCustom(resourceOfId(id)) ? (content.get("spec") ?? "") : content;
  };
  const commanded = workload
    .filter(isCommand)
    .flatMap((command) => [
      ...(command.kind === "patch" ? [`${command.resource} ${keyFor(command.namespace, command.name)}`] : []),
      ...(command.kind === "taint" ? [`nodes ${command.node}`] : []),
      ...(objectsStoredBy(command) as unknown as KubeObject[]).map((object) => idOf(resourceAmong(object, []), object)),
    ]);
  const ids = [...one.objects.keys(), ...other.objects.keys()].filter(
    (id) => isCustom(resourceOfId(id)) || commanded.includes(id),
  );
  return ids.every((id) => isSameContent(specOf(one, id), specOf(other, id)));
}
