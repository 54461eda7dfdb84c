import type { Micros } from "../../../models/kernel/index.ts";
import { controlPlaneSummary } from "../cluster/driver/health.ts";
import { CONTROL_API_GROUP } from "../serve/changes.ts";
import type { ServedCluster } from "../serve/cluster.ts";
import type { FaultController } from "../serve/control/control.ts";
import { describeIncident, type Incident, incidentText } from "./incidents.ts";
import { ClusterPage } from "./page.ts";

const FAULTS = `faults.${CONTROL_API_GROUP}`;
/** The key of the annotation that marks a Fault as created from the page. Its value is the incident as JSON. */
const INCIDENT = `${CONTROL_API_GROUP}/incident`;

/**
 * The backend of the page of `serve`. Time passes independently of the page, and the served cluster does all the
 * recording.
 */
export class LiveCluster extends ClusterPage {
  readonly #served: ServedCluster;
  readonly #control: FaultController;
  /** The names of the Faults that have ended, and that will be deleted as soon as an API server is running. */
  readonly #ended: string[] = [];
  /** A key made of everything that the last summary depends on, used to detect changes. */
  #shown = "";

  constructor(cluster: ServedCluster, control: FaultController) {
    super(cluster.driver);
    this.#served = cluster;
    this.#control = control;
  }

  /** Closes the console. Call it when the page is closed. */
  close(): void {
    this.console.close();
  }

  protected advance(untilUs: Micros): void {
    this.#served.pass(untilUs);
  }

  protected refresh() {
    this.console.goOn();
    const { changedAt, isReachable, processes } = this.#served;
    for (const name of isReachable ? this.#ended.splice(0) : [])
      this.#served.note({ verb: "delete", resource: FAULTS, namespace: "", name, options: {} });
    const faults = this.#activeFaults();
    const shown = JSON.stringify([changedAt, faults, controlPlaneSummary(processes)]);
    if (shown !== this.#shown) this.show(this.cluster.health());
    this.#shown = shown;
    return faults;
  }

  /**
   * Starts an incident, or ends it if it is active. The incident is created as a Fault object, so that other clients
   * can see it.
   */
  protected toggle(incident: Incident): void {
    const { kind, fields, begins } = describeIncident(incident);
    const name = begins.toLowerCase().replace(/[^a-z0-9]+/g, "-");
    if (this.#activeFaults().incidents.some((one) => incidentText(one) === begins)) {
      this.#control.end(name);
      this.#ended.push(name);
      return;
    }
    const metadata = { name, annotations: { [INCIDENT]: JSON.stringify(incident) } };
    const object = { apiVersion: `${CONTROL_API_GROUP}/v1`, kind: "Fault", metadata, spec: { [kind]: fields } };
    const at = { resource: FAULTS, namespace: "", name: "", subresource: "", dryRun: false } as const;
    this.#served.note({ verb: "create", ...at, object });
  }

  #activeFaults() {
    const incidents: Incident[] = [];
    const faults: string[] = [];
    for (const { metadata, phase } of this.#control.faults) {
      const incident = metadata.annotations?.[INCIDENT];
      if (phase !== "Active") continue;
      if (incident === undefined) faults.push(metadata.name);
      else incidents.push(JSON.parse(incident) as Incident);
    }
    return { incidents, faults };
  }
}
