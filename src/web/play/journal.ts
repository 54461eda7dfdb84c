import type { KubectlCommand } from "../../cluster/index.ts";
import type { NetworkScenarioSchema } from "../../cluster/scenario/network.ts";
import { type Incident, incidentText, incidentToFault } from "./incidents.ts";

/** A scenario without what people do while it runs. Fields with their defaults may be left out. */
export type InitialScenario = Pick<typeof NetworkScenarioSchema.Encoded, "title" | "seed" | "system">;

/** An operation as a scenario file has it. */
type Operation = KubectlCommand & { readonly atMs: number; readonly session: number };

/** An incident, with what ends it. */
export interface ActiveIncident {
  readonly incident: Incident;
  readonly end: () => void;
}

interface Begun extends ActiveIncident {
  readonly fromMs: number;
  /** Null: it lasts. */
  toMs: number | null;
}

/** Remembers what people do to a cluster, as a scenario. */
export class ScenarioRecorder {
  readonly #opening: InitialScenario;
  readonly #operations: Operation[] = [];
  readonly #incidents: Begun[] = [];

  constructor(opening: InitialScenario) {
    this.#opening = opening;
  }

  /** The place of the next operation. */
  get nextIndex(): number {
    return this.#operations.length;
  }

  addOperation(operation: Operation): void {
    this.#operations.push(operation);
  }

  /** @param end null: it found nothing to strike. The attempt is an event, too, so that the scenario has it */
  addIncident(incident: Incident, atMs: number, end: (() => void) | null): void {
    this.#incidents.push({ incident, fromMs: atMs, toMs: end === null ? atMs : null, end: end ?? (() => {}) });
  }

  endIncident(incident: Incident, atMs: number): void {
    for (const one of this.#lasting()) if (isSame(one.incident, incident)) one.toMs = atMs;
  }

  get lasting(): readonly ActiveIncident[] {
    return this.#lasting();
  }

  /** The incident that lasts and is the same; null: there is none. */
  find(incident: Incident): ActiveIncident | null {
    return this.#lasting().find((one) => isSame(one.incident, incident)) ?? null;
  }

  /** Hosts without power or network. */
  get lost(): ReadonlySet<string> {
    const hosts = this.#lasting().flatMap(({ incident }) =>
      incident.kind === "power" || incident.kind === "network" ? [incident.host] : [],
    );
    return new Set(hosts);
  }

  /** What people have done until a time, as a scenario file has it. An incident that lasts ends with the heal. */
  scenarioAt(nowMs: number) {
    return {
      suite: "network" as const,
      ...this.#opening,
      phases: { chaosMs: nowMs, settleMs: 600_000 },
      workload: this.#operations,
      faults: this.#incidents.map(({ incident, fromMs, toMs }) =>
        incidentToFault(incident, fromMs, inMicros((toMs ?? nowMs + 1) - fromMs)),
      ),
    };
  }

  #lasting(): readonly Begun[] {
    return this.#incidents.filter(({ toMs }) => toMs === null);
  }
}

function isSame(one: Incident, other: Incident): boolean {
  return incidentText(one) === incidentText(other);
}

/** Without what floating point adds below a microsecond. */
function inMicros(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
