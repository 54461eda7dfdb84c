import type { RequestId } from "../../../models/kernel/index.ts";
import type { KubectlResponse } from "../../../models/kubectl/index.ts";
import type { KubeObject, Service } from "../../../models/machinery/kinds/index.ts";
import type { KubectlCommand } from "../../cluster/index.ts";
import { completionsOf, type KubectlContext } from "../../cluster/kubectl/index.ts";
import { OperationSchema } from "../../cluster/scenario/operations.ts";
import { decode } from "../../harness/schema.ts";
import { LoadBalancers } from "../../tools/outages/balancers.ts";
import type { FaultController, ServedCluster } from "../../tools/serve/index.ts";
import { StatusChangeNarrator } from "./events.ts";
import { type Incident, incidentText, incidentToFault } from "./incidents.ts";
import type { ClusterSummary, FeedEvent, PageRequest, PageUpdate } from "./protocol.ts";
import { appendSample, controlPlaneSummary, summarizeCluster, workloadsOf } from "./status.ts";
import { CommandRunner } from "./tasks.ts";

const FAULTS = "faults.seatrial.io";
/** The annotation of a Fault that somebody has begun in the page. */
const INCIDENT = "seatrial.io/incident";
/** A command that takes no longer is done before the page goes on. */
const AT_ONCE_US = 1_000_000;
const STEP_US = 50_000;

/** A cluster that clients use, for a page that shows it and takes part. */
export class LiveCluster {
  readonly #cluster: ServedCluster;
  readonly #control: FaultController;
  readonly #sessions: number;
  readonly #view: KubectlContext;
  readonly #tasks: CommandRunner;
  readonly #reporter = new StatusChangeNarrator();
  readonly #histories = new Map<string, ClusterSummary["services"][number]["history"]>();
  /** Faults that are over, and are deleted as soon as an API server runs. */
  readonly #over = new Set<string>();
  readonly #answered = (id: RequestId, response: KubectlResponse) => this.#tasks.answered(id, response);
  /** What the last sight depends on. */
  #shown = "";
  #editor = "";

  constructor(cluster: ServedCluster, control: FaultController) {
    this.#cluster = cluster;
    this.#control = control;
    const { config } = cluster.world.process("kubectl");
    this.#sessions = config.kind === "kubectl" ? config.sessions - 1 : 1;
    this.#view = {
      get wallUs() {
        return cluster.wallUs();
      },
      objects: <O extends KubeObject>(resource: string) => cluster.objects<O>(resource),
      file: (path: string) => (path === "editor.yaml" || path === "-" ? this.#editor : null),
    };
    this.#tasks = new CommandRunner(this.#view, (command, task) => this.#ask(command, task));
    cluster.whenCommanded.add(this.#answered);
  }

  /** The page is closed. */
  close(): void {
    this.#cluster.whenCommanded.delete(this.#answered);
  }

  /** Does what the page asks for, and tells it what there is to show. */
  handle(request: PageRequest): PageUpdate {
    switch (request.kind) {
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
      default:
        // Time passes without the page, and everything is recorded anyway.
        break;
    }
    this.#tasks.goOn();
    return this.#report();
  }

  #report(): PageUpdate {
    const { world, changedAt, isReachable } = this.#cluster;
    if (isReachable) this.#forgetWhatIsOver();
    const faults = this.#faults();
    const masters = controlPlaneSummary(this.#cluster.processes);
    const shown = JSON.stringify([changedAt, faults, masters]);
    const [sight, news] = shown === this.#shown ? [null, []] : this.#look(faults, masters);
    this.#shown = shown;
    return { kind: "state", nowMs: world.now / 1000, events: world.events, sight, news, printed: this.#tasks.taken() };
  }

  #look(faults: Faults, masters: ClusterSummary["masters"]): readonly [ClusterSummary, readonly FeedEvent[]] {
    const { processes, world } = this.#cluster;
    const nowMs = world.now / 1000;
    const hosts = faults.incidents.flatMap((incident) => (incident.kind === "network" ? [incident.host] : []));
    const seen = summarizeCluster(
      {
        world: { processes, now: world.now },
        lost: new Set(hosts),
        proxies: new Set(),
        // Nodes have no proxies, so requests to a service go to its pods.
        objects: <O extends KubeObject>(resource: string) =>
          resource === "services"
            ? (this.#cluster.objects<Service>(resource).map(headless) as readonly KubeObject[] as readonly O[])
            : this.#cluster.objects<O>(resource),
      },
      new LoadBalancers(),
    );
    const services = seen.services.map((service) => {
      const key = `${service.namespace}/${service.name}`;
      const history = appendSample(this.#histories.get(key) ?? [], nowMs, service.share);
      this.#histories.set(key, history);
      return { ...service, history };
    });
    const sight = { ...seen, services, workloads: workloadsOf(this.#view), masters, ...faults };
    return [sight, this.#reporter.compare(nowMs, seen)];
  }

  // ---- What people do

  #type(id: number, text: string): void {
    const { world } = this.#cluster;
    this.#tasks.begin(id, text);
    for (const end = world.now + AT_ONCE_US; this.#tasks.isBusy(id) && world.now < end; this.#tasks.goOn())
      this.#cluster.pass(world.now + STEP_US);
  }

  #ask(command: KubectlCommand, task: number): { readonly id: RequestId } {
    const given = { ...command, session: task % this.#sessions };
    const operation = decode(OperationSchema, given, "a command for kubectl");
    return { id: this.#cluster.happen({ kind: "command", operation }) };
  }

  /** Begins an incident as a Fault, so that clients see it, or ends the Fault. */
  #toggle(incident: Incident): void {
    const text = incidentText(incident);
    const name = text.toLowerCase().replace(/[^a-z0-9]+/g, "-");
    if (this.#faults().incidents.some((one) => incidentText(one) === text)) {
      this.#control.end(name);
      this.#over.add(name);
      return;
    }
    const annotations = { [INCIDENT]: JSON.stringify(incident) };
    // It lasts until somebody ends it.
    const spec = { simulated: incidentToFault(incident, 0, 0) };
    const object = { apiVersion: "seatrial.io/v1", kind: "Fault", metadata: { name, annotations }, spec };
    const at = { resource: FAULTS, namespace: "", name: "", subresource: "", dryRun: false } as const;
    this.#cluster.note({ verb: "create", ...at, object: object as unknown as KubeObject });
  }

  #forgetWhatIsOver(): void {
    for (const name of this.#over)
      this.#cluster.note({ verb: "delete", resource: FAULTS, namespace: "", name, options: {} });
    this.#over.clear();
  }

  #faults(): Faults {
    const incidents: Incident[] = [];
    const others: string[] = [];
    for (const { metadata, phase } of this.#control.faults) {
      const incident = metadata.annotations?.[INCIDENT];
      if (phase !== "Active") continue;
      if (incident === undefined) others.push(metadata.name);
      else incidents.push(JSON.parse(incident) as Incident);
    }
    return { incidents, faults: others };
  }
}

interface Faults {
  readonly incidents: readonly Incident[];
  /** The names of the Faults that clients have created. */
  readonly faults: readonly string[];
}

function headless(service: Service): Service {
  return { ...service, spec: { ...service.spec, type: "ClusterIP", clusterIP: "None" } };
}
