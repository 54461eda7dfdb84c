/** The clients and the monitors that observe one run, and the verdict that follows from their reports. */

import type { MachineTypes } from "../../../../models/kernel/index.ts";
import { joinCounts, type ObligationCounts } from "../../checkers/obligations.ts";
import { type Evidence, type Monitor, obligationsOf, type Property } from "../../checkers/property.ts";
import { type Remark, remark } from "../../checkers/remarks.ts";
import type { Observer } from "../../simulator/system.ts";
import { noticeEvent } from "../../simulator/trace.ts";
import type { World } from "../../simulator/world.ts";
import type { RunClients } from "../suite/run-hooks.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import { applicableProperties } from "./applicable-properties.ts";
import { unmaskedIdsIn } from "./cause.ts";
import { checkHooks } from "./monitor-hooks.ts";
import type { ExemptObject, Verdict, Violation } from "./run-result.ts";

/** An `eventually` property that does not hold yet, and why. */
export interface Pending {
  readonly property: string;
  readonly reason: string;
}

/** A property and its monitor for this run. */
interface Watched<T extends MachineTypes> {
  readonly property: Property<T>;
  readonly monitor: Monitor<T>;
}

/** Whether the final check of a property is right even if the system has not converged. */
function needsNoConvergence<T extends MachineTypes>({ property }: Watched<T>): boolean {
  return property.needsNoConvergence === true || property.dependsOn === "history";
}

export class Monitors<T extends MachineTypes> {
  readonly clients: RunClients<T> | undefined;
  /** Whether the run tests a single component. */
  readonly isOfComponent: boolean;
  /** False if the run ends with its fault phase: its script says so, or its component has no liveness property. */
  readonly needsHeal: boolean;
  /** The ids of the properties that have called `reach`. */
  readonly reached = new Set<string>();
  /** The objects that were exempt from a liveness property at the last poll. */
  exemptObjects: readonly ExemptObject[] = [];
  readonly #scenario: Scenario;
  readonly #world: World<T>;
  readonly #all: readonly Watched<T>[];
  /** The monitors of the liveness properties that the run waits for. */
  readonly #awaited: readonly Watched<T>[];
  /** The monitors that can say why the run is slow. */
  readonly #explainers: readonly Watched<T>[];
  #violation: Violation | null = null;
  /** The reason why the run was stopped without a verdict, or null. */
  #abandoned: string | null = null;
  /** The first reason why a run that went on cannot pass, or null. */
  #undecided: string | null = null;

  /** @param only the ids of the properties to check. Defaults to all that apply to the scenario */
  constructor(suite: AnySuite, scenario: Scenario, world: World<T>, only: readonly string[] | undefined) {
    this.#scenario = scenario;
    this.#world = world;
    const applicable = applicableProperties(suite, scenario) as readonly Property<T>[];
    const { schedule, tolerates } = scenario;
    this.isOfComponent = suite.propertiesOf?.(scenario) !== undefined;
    this.needsHeal =
      (!this.isOfComponent || applicable.some(({ kind }) => kind === "eventually")) &&
      !(schedule.kind === "script" && schedule.endsRun === true);
    this.clients = suite.clients?.(world, scenario);
    this.#all = applicable
      .filter(({ id }) => only?.includes(id) ?? true)
      .map((property) => ({ property, monitor: checkHooks(property, this.#createMonitor(property)) }));
    this.#awaited = this.#all.filter(
      ({ property, monitor }) => monitor.pending !== undefined && !tolerates?.includes(property.id),
    );
    this.#explainers = this.#all.filter(({ monitor }) => monitor.slowness !== undefined);
  }

  /** The clients come first, so that the properties see their history up to date. */
  observers(): readonly Observer<T>[] {
    return [...(this.clients ? [this.clients] : []), ...this.#all.map(({ monitor }) => monitor)];
  }

  /** Polls one hook of the liveness properties in their order, up to the first that is pending. */
  firstPending(hook: "pending" | "pendingBeforeProbes" | "pendingWithAnswers"): Pending | null {
    for (const { property, monitor } of this.#awaited) {
      const reason = monitor[hook] === undefined ? null : monitor[hook]();
      if (reason !== null) return { property: property.id, reason };
    }
    return null;
  }

  /** Whether some monitor needs the run to continue. */
  isWaiting(): boolean {
    return this.#all.some(({ monitor }) => monitor.isWaiting?.());
  }

  /** Whether a property that may become pending again and again needs the run to continue. */
  isWaitingForGoal(): boolean {
    return this.#awaited.some(({ property, monitor }) => property.recurs && monitor.isWaiting?.());
  }

  recordExemptions(): void {
    this.exemptObjects = this.#all.flatMap(({ property, monitor }) =>
      (monitor.exemptions?.() ?? []).map((exempt) => ({ ...exempt, property: property.id })),
    );
  }

  /**
   * Reports that a liveness property has missed its time limit. The evidence lists the objects that were already exempt
   * from the property, so that a rerun with a fix can distinguish a real fix from a new exemption.
   */
  violateLiveness(property: string, explanation: string, hint?: string): void {
    const exempt = this.exemptObjects.filter((one) => one.property === property).map(({ object }) => object);
    const mustRecover = this.#all.find((one) => one.property.id === property)?.monitor.mustRecover?.();
    const evidence = {
      ...(exempt.length > 0 && { exempt: [...new Set(exempt)] }),
      ...(mustRecover && { mustRecover }),
      ...(hint !== undefined && { livenessHint: hint }),
    };
    this.#violate(property, explanation, evidence);
  }

  /** Stops the run. Its verdict is `unknown`, unless something is violated. */
  abandon(reason: string): void {
    this.#abandoned ??= reason;
    this.#world.stopped = true;
  }

  /** Keeps the run from passing, but lets it go on to look for a violation. */
  leaveUndecided(reason: string): void {
    this.#undecided ??= reason;
  }

  /** Makes the final checks. Without a heal, it makes only those that need no convergence. */
  checkAtEnd(): void {
    for (const watched of this.#all) if (this.needsHeal || needsNoConvergence(watched)) watched.monitor.atEnd?.();
  }

  /** After a liveness violation, makes the final safety checks, and reports their violation instead if there is one. */
  preferSafetyViolation(): void {
    const liveness = this.#violation;
    const failed = this.#all.find(({ property }) => property.id === liveness?.property);
    if (liveness === null || failed?.property.kind !== "eventually" || needsNoConvergence(failed)) return;
    this.#violation = null;
    for (const { monitor } of this.#all.filter(needsNoConvergence)) monitor.atEnd?.();
    const safety = this.#violation as Violation | null;
    const alsoViolates = `${liveness.property}: ${liveness.explanation}`;
    this.#violation = safety === null ? liveness : { ...safety, evidence: { ...safety.evidence, alsoViolates } };
  }

  verdict(): Verdict {
    if (this.#violation !== null) return { kind: "violated", violation: this.#violation };
    const reason = this.#abandoned ?? this.#undecided;
    return reason === null ? { kind: "holds" } : { kind: "unknown", reason };
  }

  /** Whether the run ends without a violation, but before it has checked its liveness properties. */
  skipsLiveness(): boolean {
    return !this.needsHeal && this.#awaited.length > 0 && this.#violation === null;
  }

  /** Returns the reason why the run has far more events than usual, or null. */
  slowness(): string | null {
    let reason: string | null = null;
    for (const { monitor } of this.#explainers) reason ??= monitor.slowness!();
    return reason;
  }

  remarks(): readonly (Remark | string)[] {
    const remarks: (Remark | string)[] = [];
    for (const { monitor } of this.#all) if (monitor.remarks) remarks.push(...(monitor.remarks() ?? []));
    const slowness = this.slowness();
    if (slowness !== null) remarks.push(remark("runs/slow", slowness));
    return remarks;
  }

  obligations(): ObligationCounts | undefined {
    return joinCounts([this.clients?.obligations?.(), ...this.#all.map(({ monitor }) => obligationsOf(monitor))]);
  }

  #createMonitor(property: Property<T>): Monitor<T> {
    return property.monitor({
      propertyId: property.id,
      processes: this.#world.processes,
      now: () => this.#world.now,
      violate: (explanation, evidence, code) => this.#violate(property.id, explanation, evidence ?? {}, code),
      reach: () => this.reached.add(property.id),
      undecided: (reason) => this.leaveUndecided(`${property.id} is not decided: ${reason}`),
      abandon: (reason) => this.abandon(reason),
    });
  }

  #violate(property: string, explanation: string, given: Evidence, code?: string): void {
    if (this.#violation !== null || this.#scenario.tolerates?.includes(property)) return;
    const world = this.#world;
    const faultSite = this.clients?.faultSite?.() ?? null;
    const injectedFaults = this.clients?.injectedFaults?.() ?? null;
    const evidence = { ...given, ...(faultSite && { faultSite }), ...(injectedFaults && { injectedFaults }) };
    // `problems.forEach(violate)` passes a list as the third argument.
    const named = typeof code === "string" && { code };
    const origin = world.originUs > 0 && { originUs: world.originUs };
    const processes = unmaskedIdsIn(explanation, world.processes);
    const optional = { ...named, ...origin, ...(processes.length > 0 && { processes }) };
    this.#violation = { property, explanation, evidence, event: world.events, atUs: world.now, ...optional };
    world.tell(() => `violated ${property}: ${explanation}`, noticeEvent({ kind: "violation", property, explanation }));
    world.stopped = true;
  }
}
