import type { Micros } from "../../../models/kernel/index.ts";
import type { Container, Probe } from "../../../models/machinery/kinds/index.ts";
import type { CriRequest } from "../../../models/runtime/types.ts";

type ProbeRequest = CriRequest & { readonly kind: "probe" };
export type ProbeKind = ProbeRequest["probe"];

export function probeOf(
  { startupProbe, livenessProbe, readinessProbe }: Container,
  kind: ProbeKind,
): Probe | undefined {
  return kind === "startup" ? startupProbe : kind === "liveness" ? livenessProbe : readinessProbe;
}

/** The history of one kind of probe of one container. */
interface Probed {
  sentNow: Micros;
  /** When the last probe ended, or Infinity if it is in progress. */
  endedNow: Micros;
  /** The number of consecutive successes, or, if negative, of consecutive failures. */
  streak: number;
  /**
   * The probe's current result after applying `successThreshold` and `failureThreshold`: true if it passes, and false
   * if it fails. Null if neither threshold has been reached yet.
   */
  result: boolean | null;
}

/** The probes that a kubelet has run for each container, and the results that follow from their outcomes. */
export class ProbeHistory {
  /** The number of times that the result of any probe has changed. */
  changes = 0;
  readonly #byContainer = new Map<string, Partial<Record<ProbeKind, Probed>>>();

  of(containerId: string, kind: ProbeKind): Readonly<Probed> | undefined {
    return this.#byContainer.get(containerId)?.[kind];
  }

  sent({ containerId, probe }: ProbeRequest, now: Micros): void {
    const kinds = this.#byContainer.get(containerId) ?? {};
    const { streak = 0, result = null } = kinds[probe] ?? {};
    kinds[probe] = { sentNow: now, endedNow: Infinity, streak, result };
    this.#byContainer.set(containerId, kinds);
  }

  /**
   * Records the outcome of a probe.
   *
   * @param success null if the probe could not be run, in which case it does not count
   */
  ended({ containerId, probe }: ProbeRequest, spec: Probe | undefined, success: boolean | null, now: Micros): void {
    const probed = this.#byContainer.get(containerId)?.[probe];
    if (probed === undefined) return;
    probed.endedNow = now;
    if (success === null) return;
    probed.streak = success ? Math.max(0, probed.streak) + 1 : Math.min(0, probed.streak) - 1;
    const threshold = success ? (spec?.successThreshold ?? 1) : (spec?.failureThreshold ?? 3);
    if (Math.abs(probed.streak) < threshold || probed.result === success) return;
    probed.result = success;
    this.changes += 1;
  }
}
