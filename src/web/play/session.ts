import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { Micros, RequestId } from "../../../models/kernel/index.ts";
import type { KubectlResponse } from "../../../models/kubectl/index.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import type { KubectlCommand } from "../../cluster/index.ts";
import { completionsOf, type KubectlContext } from "../../cluster/kubectl/index.ts";
import { type NetworkScenario, NetworkScenarioSchema } from "../../cluster/scenario/network.ts";
import { type ClusterOperation, OperationSchema } from "../../cluster/scenario/operations.ts";
import { requestId } from "../../harness/run.ts";
import { decode } from "../../harness/schema.ts";
import { TimedAgenda } from "../../simulator/agenda.ts";
import { type ActiveFault, FAULT_KINDS, FaultInjector } from "../../simulator/faults.ts";
import type { WorldEvent } from "../../simulator/process.ts";
import { World } from "../../simulator/world.ts";
import { networkSuite } from "../../suites/network/suite.ts";
import { LoadBalancers } from "../../tools/outages/balancers.ts";
import { affectsAvailability, sampleProxies } from "../../tools/outages/trial.ts";
import { describeProperties, type PageData } from "../data.ts";
import { StatusChangeNarrator } from "./events.ts";
import { type Incident, incidentText, incidentToFault, repairText } from "./incidents.ts";
import { type InitialScenario, ScenarioRecorder } from "./journal.ts";
import { objectsIn, whyUnreachable } from "./objects.ts";
import type { AvailabilitySample, ClusterSummary, FeedEvent, PageRequest, PageUpdate, Tone } from "./protocol.ts";
import { replaySavedScenario, scenarioText } from "./saving.ts";
import { appendSample, controlPlaneSummary, type ObservedStatus, summarizeCluster, workloadsOf } from "./status.ts";
import { CommandRunner } from "./tasks.ts";

/** Changes that come within this time are looked at together. */
const TOGETHER_US = 50_000;
/** A command that takes no longer is done before the page goes on. */
const AT_ONCE_US = 1_000_000;
/** How many commands may wait for something at the same time. */
const SESSIONS = 20;

/**
 * A cluster that people use and break while it runs. All that they do is remembered as a scenario, whose run goes through the same
 * events. Whoever has a session decides how fast time passes.
 */
export class Session {
  readonly #scenario: NetworkScenario;
  readonly #agenda = new TimedAgenda<WorldEvent<ClusterTypes>>();
  readonly #world: World<ClusterTypes>;
  readonly #faults: FaultInjector<ClusterTypes>;
  readonly #proxies: ReadonlySet<string>;
  readonly #view: KubectlContext;
  readonly #tasks: CommandRunner;
  readonly #reporter = new StatusChangeNarrator();
  readonly #balancers = new LoadBalancers();
  readonly #journal: ScenarioRecorder;
  readonly #histories = new Map<string, readonly AvailabilitySample[]>();
  #seen: ObservedStatus = { nodes: [], waiting: [], services: [] };
  #news: FeedEvent[] = [];
  #hasChanged = true;
  /** Whether the page has what was seen last. */
  #isShown = false;
  #editor = "";

  constructor(opening: InitialScenario) {
    const config = { ...opening.system?.config, kubectl: { ...opening.system?.config?.kubectl, sessions: SESSIONS } };
    this.#journal = new ScenarioRecorder({ ...opening, system: { ...opening.system, config } });
    this.#scenario = decode(NetworkScenarioSchema, this.#journal.scenarioAt(0), "a cluster");
    const { seed, network, disk, clock } = this.#scenario;
    const system = networkSuite.system(this.#scenario);
    this.#world = new World(system, { seed, network, disk, clock, faultKinds: FAULT_KINDS, agenda: this.#agenda });
    this.#faults = new FaultInjector(this.#world);
    this.#proxies = sampleProxies(this.#world.processes);
    const world = this.#world;
    this.#view = {
      get wallUs() {
        return world.now;
      },
      objects: <O extends KubeObject>(resource: string) => objectsIn<O>(world.processes, resource),
      file: (path: string) => (path === "editor.yaml" || path === "-" ? this.#editor : null),
    };
    this.#tasks = new CommandRunner(this.#view, (command, task) => this.#ask(command, task));
    this.#world.observe([
      {
        onReply: (_, id, response) => {
          this.#tasks.answered(id, response as KubectlResponse);
          this.#notice();
        },
      },
      {
        concerns: { changes: ["caches", "kernel", "containers"] },
        onStep: (process, before, after) => {
          if (after.kind === "proxy" ? this.#proxies.has(process.id) : affectsAvailability(before, after))
            this.#notice();
        },
      },
    ]);
    this.#world.start();
  }

  /** Does what the page asks for, and tells it what there is to show. */
  handle(request: PageRequest): PageUpdate {
    switch (request.kind) {
      case "advance":
        this.#run(this.#world.now + Math.round(request.ms * 1000), request.eventsMax);
        break;
      case "line":
        this.#type(request.id, request.text);
        break;
      case "stop":
        this.#tasks.stop(request.id);
        break;
      case "edit":
        this.#editor = request.text;
        break;
      case "toggle":
        this.#toggle(request.incident);
        break;
      case "complete":
        return { kind: "completions", text: request.text, words: completionsOf(request.text, this.#view) };
      case "save":
        return this.#save();
      case "review":
        return { kind: "review", data: this.#review() };
    }
    return this.#report();
  }

  /** What people have done so far. */
  get scenario(): NetworkScenario {
    return decode(NetworkScenarioSchema, this.#journal.scenarioAt(this.#world.now / 1000), "the scenario");
  }

  /** 32 bits of the hash of all events so far. */
  get hash(): number {
    return this.#world.hash.low;
  }

  #report(): PageUpdate {
    const { now, events } = this.#world;
    const sight = this.#isShown ? null : this.#sight();
    this.#isShown = true;
    const news = this.#news;
    this.#news = [];
    return { kind: "state", nowMs: now / 1000, events, sight, news, printed: this.#tasks.taken() };
  }

  #sight(): ClusterSummary {
    const { processes } = this.#world;
    return {
      ...this.#seen,
      services: this.#seen.services.map((service) => ({ ...service, history: this.#historyOf(service) })),
      workloads: workloadsOf(this.#view),
      masters: controlPlaneSummary(processes),
      incidents: this.#journal.lasting.map(({ incident }) => incident),
    };
  }

  #historyOf({
    namespace,
    name,
  }: {
    readonly namespace: string;
    readonly name: string;
  }): readonly AvailabilitySample[] {
    return this.#histories.get(`${namespace}/${name}`) ?? [];
  }

  // ---- Time

  /** Something has happened that is worth a look. The world stops, so that nothing is missed at any speed. */
  #notice(): void {
    this.#hasChanged = true;
    this.#world.stopped = true;
  }

  #run(untilUs: Micros, eventsMax = Number.POSITIVE_INFINITY): void {
    const world = this.#world;
    const last = world.events + eventsMax;
    if (this.#hasChanged) this.#lookAgain(world.now);
    while (world.now < untilUs && world.events < last) {
      world.eventsMax = last;
      world.stopped = false;
      const nextUs = Math.ceil(this.#balancers.changesAtMs * 1000);
      world.run(Math.min(untilUs, nextUs));
      if (this.#hasChanged || world.now >= nextUs) this.#lookAgain(Math.min(untilUs, world.now + TOGETHER_US));
    }
    world.eventsMax = Number.POSITIVE_INFINITY;
    world.stopped = false;
    // Some wait for a time.
    this.#tasks.goOn();
  }

  #lookAgain(untilUs: Micros): void {
    const world = this.#world;
    this.#runOver(untilUs);
    this.#hasChanged = false;
    this.#isShown = false;
    const { processes, now } = world;
    this.#balancers.changesAtMs = Number.POSITIVE_INFINITY;
    this.#seen = summarizeCluster(
      {
        world: { processes, now },
        lost: this.#journal.lost,
        proxies: this.#proxies,
        objects: (resource) => objectsIn(processes, resource),
      },
      this.#balancers,
    );
    const nowMs = now / 1000;
    for (const service of this.#seen.services) {
      const key = `${service.namespace}/${service.name}`;
      this.#histories.set(key, appendSample(this.#historyOf(service), nowMs, service.share));
    }
    this.#news.push(...this.#reporter.compare(nowMs, this.#seen));
    this.#tasks.goOn();
  }

  /**
   * Does something at the next microsecond at which nothing else is due. In a run of the scenario, it then comes at the same place
   * among all events.
   */
  #act(action: () => void): Micros {
    const world = this.#world;
    world.eventsMax = Number.POSITIVE_INFINITY;
    let at = Math.floor(world.now) + 1;
    while (this.#agenda.nextDue <= at) {
      at = Math.max(at, this.#agenda.nextDue);
      this.#runOver(at);
      at++;
    }
    world.schedule(at, action);
    this.#runOver(at);
    this.#hasChanged = true;
    return at;
  }

  /** Runs all events that are due, whatever is to be noticed. */
  #runOver(untilUs: Micros): void {
    const world = this.#world;
    do {
      world.stopped = false;
      world.run(untilUs);
    } while (world.stopped);
  }

  // ---- What people do

  #type(id: number, text: string): void {
    const refusal = whyUnreachable(this.#world.processes, this.#journal.lost);
    if (refusal !== null) {
      this.#tasks.refuse(id, refusal);
      return;
    }
    this.#tasks.begin(id, text);
    const end = this.#world.now + AT_ONCE_US;
    while (this.#tasks.isBusy(id) && this.#world.now < end) this.#run(this.#world.now + TOGETHER_US);
  }

  #ask(command: KubectlCommand, task: number): { readonly id: RequestId } | { readonly flaw: string } {
    const session = task % SESSIONS;
    const operation = decode(OperationSchema, { ...command, session }, "a command for kubectl") as ClusterOperation;
    const flaw = networkSuite.contradiction({ ...this.#scenario, workload: [operation] });
    if (flaw !== null) return { flaw: flaw.message };
    const index = this.#journal.nextIndex;
    const atUs = this.#act(() => networkSuite.perform(this.#world, operation, index, null));
    this.#journal.addOperation({ ...command, atMs: atUs / 1000, session });
    return { id: requestId(index, 0) };
  }

  #toggle(incident: Incident): void {
    const lasting = this.#journal.find(incident);
    if (lasting !== null) {
      this.#journal.endIncident(incident, this.#act(lasting.end) / 1000);
      this.#tell(repairText(incident), "good");
      return;
    }
    const begun: { strike: ActiveFault | null } = { strike: null };
    const atUs = this.#act(() => {
      begun.strike = this.#faults.strike(incidentToFault(incident, 0, 0), null);
    });
    this.#journal.addIncident(incident, atUs / 1000, begun.strike?.end ?? null);
    if (begun.strike !== null) this.#tell(incidentText(incident), "bad");
  }

  #tell(what: string, tone: Tone): void {
    this.#isShown = false;
    this.#news.push({ atMs: this.#world.now / 1000, who: "", what, tone });
  }

  #review(): PageData {
    const { name, summary, properties } = networkSuite;
    return {
      title: this.#scenario.title ?? "",
      suite: name,
      summary,
      rules: describeProperties(properties),
      scenario: this.scenario,
    };
  }

  #save(): PageUpdate {
    const again = replaySavedScenario(this.scenario);
    const written = this.#journal.scenarioAt(this.#world.now / 1000);
    return {
      kind: "saved",
      text: scenarioText(written, again),
      outcome: again.outcome,
      isSame: again.hashThen === null || again.hashThen === this.hash,
    };
  }
}
