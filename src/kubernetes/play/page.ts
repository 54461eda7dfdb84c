import type { Micros } from "../../../models/kernel/index.ts";
import type { Cluster } from "../cluster/driver/cluster.ts";
import { KubectlConsole } from "../cluster/driver/console.ts";
import { type ClusterHealth, controlPlaneSummary, workloadsOf } from "../cluster/driver/health.ts";
import { StatusChangeNarrator } from "./events.ts";
import type { Incident } from "./incidents.ts";
import type { AvailabilitySample, ClusterSummary, FeedEvent, PageRequest, PageUpdate } from "./protocol.ts";

/** A console command that finishes within this virtual time is completed before the page gets its update. */
const AT_ONCE_US = 1_000_000;
const STEP_US = 50_000;
/** The number of earlier entries that a Service's availability history keeps. */
const HISTORY_MAX = 500;

/** The protocol between a page and its cluster: the console, the event feed and the history of services. */
export abstract class ClusterPage {
  protected readonly cluster: Cluster;
  protected readonly console: KubectlConsole;
  protected readonly feed: FeedEvent[] = [];
  readonly #narrator = new StatusChangeNarrator();
  readonly #histories = new Map<string, readonly AvailabilitySample[]>();
  #summary: Omit<ClusterSummary, "incidents"> | null = null;
  /** Whether the page lacks that summary. */
  #isNew = false;
  #editor = "";

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.console = new KubectlConsole(cluster, (path) =>
      path === "editor.yaml" || path === "-" ? this.#editor : null,
    );
  }

  protected abstract advance(untilUs: Micros): void;

  /** Injects an incident, or heals it if it is active. */
  protected abstract toggle(incident: Incident): void;

  /** Called before each update. It may call {@link show}, and returns the active faults. */
  protected abstract refresh(): Pick<ClusterSummary, "incidents" | "faults">;

  /** Carries out a request of the page, and returns the update for it. */
  handle(request: PageRequest): PageUpdate {
    const { world } = this.cluster;
    if (request.kind === "complete")
      return { kind: "completions", text: request.text, words: this.console.complete(request.text) };
    if (request.kind === "line") this.#runLine(request.id, request.text);
    else if (request.kind === "stop") this.console.stop(request.id);
    else if (request.kind === "edit") this.#editor = request.text;
    else if (request.kind === "toggle") this.toggle(request.incident);
    const faults = this.refresh();
    // Leaders and the status of workloads also change between two samples.
    const masters = controlPlaneSummary(world.processes);
    const news = [...this.feed.splice(0), ...this.#narrator.compareLeaders(this.cluster.nowMs, masters)];
    const summary = this.#isNew || news.length > 0 ? this.#summary : null;
    const sight = summary && { ...summary, workloads: workloadsOf(this.cluster), masters, ...faults };
    this.#isNew = false;
    const printed = this.console.taken();
    return { kind: "state", nowMs: this.cluster.nowMs, sight, news, printed };
  }

  /**
   * Records the cluster's current health for the page: extends each Service's availability history, adds any status
   * changes to the event feed, and stores the summary for the next update.
   */
  protected show(health: ClusterHealth): void {
    const { nowMs } = this.cluster;
    const services = health.services.map((service) => {
      const key = `${service.namespace}/${service.name}`;
      let history = this.#histories.get(key) ?? [];
      if (history.at(-1)?.[1] !== service.share) history = [...history.slice(-HISTORY_MAX), [nowMs, service.share]];
      this.#histories.set(key, history);
      return { ...service, history };
    });
    this.#summary = { ...health, services };
    this.#isNew = true;
    this.feed.push(...this.#narrator.compare(nowMs, health), ...this.#narrator.compareLeaders(nowMs, health.masters));
  }

  #runLine(id: number, text: string): void {
    const { world } = this.cluster;
    this.console.begin(id, text);
    for (const end = world.now + AT_ONCE_US; this.console.isBusy(id) && world.now < end; this.console.goOn())
      this.advance(world.now + STEP_US);
  }
}
