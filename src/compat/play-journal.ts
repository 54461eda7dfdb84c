import type { Fault } from "../engine/simulator/faults.ts";
import type { KubectlCommand } from "../kubernetes/cluster/system/requests.ts";
import { describeIncident, type Incident, incidentText } from "../kubernetes/play/incidents.ts";
import type { InitialScenario } from "../kubernetes/play/protocol.ts";

/** @deprecated Use `Cluster.inject`. */
export function incidentToFault(incident: Incident, atMs: number, durationMs: number): Fault {
  if (incident.kind === "process") return { kind: "kill", atMs, target: incident.process, downMs: durationMs };
  const { host } = incident;
  if (incident.kind === "link") return { kind: "partial", atMs, durationMs, groups: [[host], [incident.other]] };
  if (incident.kind === "power") return { kind: "crash", atMs, target: host, downMs: durationMs, torn: false };
  return { kind: "partition", atMs, durationMs, side: [host], direction: "both" };
}

/** @deprecated Use `describeIncident`. */
export const repairText = (incident: Incident): string => describeIncident(incident).ends;

export interface ActiveIncident {
  readonly incident: Incident;
  readonly end: () => void;
}

/** @deprecated Use `Cluster.recording`. */
export class ScenarioRecorder {
  readonly #initial: InitialScenario;
  readonly #workload: (KubectlCommand & { readonly atMs: number; readonly session: number })[] = [];
  readonly #incidents: (ActiveIncident & { readonly fromMs: number; toMs: number | null })[] = [];

  constructor(initial: InitialScenario) {
    this.#initial = initial;
  }

  get nextIndex(): number {
    return this.#workload.length;
  }

  get lasting(): readonly ActiveIncident[] {
    return this.#incidents.filter(({ toMs }) => toMs === null);
  }

  get lost(): ReadonlySet<string> {
    const all = this.lasting.map(({ incident }) => incident);
    return new Set(all.flatMap((one) => (one.kind === "power" || one.kind === "network" ? [one.host] : [])));
  }

  addOperation(operation: KubectlCommand & { readonly atMs: number; readonly session: number }): void {
    this.#workload.push(operation);
  }

  addIncident(incident: Incident, atMs: number, end: (() => void) | null): void {
    this.#incidents.push({ incident, fromMs: atMs, toMs: end === null ? atMs : null, end: end ?? (() => {}) });
  }

  endIncident(incident: Incident, atMs: number): void {
    for (const one of this.#incidents) if (incidentText(one.incident) === incidentText(incident)) one.toMs ??= atMs;
  }

  find(incident: Incident): ActiveIncident | null {
    return this.lasting.find((one) => incidentText(one.incident) === incidentText(incident)) ?? null;
  }

  scenarioAt(nowMs: number) {
    const faults = this.#incidents.map(({ incident, fromMs, toMs }) =>
      incidentToFault(incident, fromMs, Math.round(((toMs ?? nowMs + 1) - fromMs) * 1000) / 1000),
    );
    const phases = { chaosMs: nowMs, settleMs: 600_000 };
    return { suite: "network" as const, ...this.#initial, phases, workload: this.#workload, faults };
  }
}
