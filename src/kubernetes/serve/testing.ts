import type { Micros } from "../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse } from "../../../models/machinery/api.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import type { ServedCluster } from "./cluster.ts";
import { ClockPacer, type Speed } from "./pace.ts";
import { startServedCluster } from "./start.ts";
import { type ServedEvent, type ServedScenario, servedScenario } from "./suite.ts";

const HTTP = { method: "", url: "", headers: {}, body: "" };

/**
 * A served cluster for tests, in which the test acts as the clients. The clients' clock advances only when the test
 * advances it.
 */
export class TestCluster {
  readonly scenario: ServedScenario;
  readonly events: ServedEvent[] = [];
  readonly cluster: ServedCluster;
  readonly pace: ClockPacer;
  nowUs: Micros = 0;
  /**
   * The real time that each call of the clock pacer's `step` is pretended to take, which lets a test imitate a slow
   * machine. It is added to the clients' clock.
   */
  stepUs: Micros = 0;

  constructor(system: object = { nodes: 1 }, speed: Speed = "ahead", objects: readonly KubeObject[] = []) {
    this.scenario = servedScenario(system);
    const record = (event: ServedEvent) => void this.events.push(event);
    this.cluster = startServedCluster(this.scenario, record, () => this.nowUs, "2026-12-23T07:00:00Z", objects);
    this.pace = new ClockPacer(this.cluster, speed, this.nowUs);
  }

  /** Makes a request, and lets the clients' time pass until there is an answer. */
  call(request: ApiRequest): ApiResponse | null {
    let answer: ApiResponse | null | undefined;
    this.cluster.call(HTTP, request, (response) => {
      answer = response;
    });
    this.until(() => answer !== undefined);
    return answer!;
  }

  create(resource: string, object: object): ApiResponse | null {
    const at = { ...placeOf(resource, ""), subresource: "", dryRun: false } as const;
    return this.call({ verb: "create", ...at, object: object as KubeObject });
  }

  update(resource: string, object: KubeObject): ApiResponse | null {
    const at = { ...placeOf(resource, object.metadata.name), subresource: "", dryRun: false } as const;
    return this.call({ verb: "update", ...at, object });
  }

  get(resource: string, name: string): KubeObject | null {
    const answer = this.call({ verb: "get", ...placeOf(resource, name), subresource: "", resourceVersion: "" });
    return answer?.kind === "object" ? answer.object : null;
  }

  delete(resource: string, name: string): void {
    this.call({ verb: "delete", ...placeOf(resource, name), options: {} });
  }

  /** The status of a Fault or a Clock, once it has one. */
  statusOf(name: string, plural = "faults"): unknown {
    return (this.get(`${plural}.seatrial.io`, name) as { readonly status?: unknown } | null)?.status;
  }

  /** Opens a watch on a resource, and returns a list that collects the names of the objects in its events. */
  watched(resource: string): readonly string[] {
    const names: string[] = [];
    const selection = { labelSelector: "", fieldSelector: "", resourceVersion: "" };
    const { namespace } = placeOf(resource, "");
    this.cluster.watch(
      HTTP,
      { verb: "watch", resource, namespace, ...selection, allowWatchBookmarks: false, timeoutSeconds: 0 },
      {
        opened() {},
        events: (events) => void names.push(...events.map(({ object }) => object.metadata.name)),
        ended() {},
        broken() {},
      },
    );
    return names;
  }

  /** Lets the clients' time pass until a condition holds. Returns how many milliseconds that took. */
  until(condition: () => boolean, msMax = 5000): number {
    const from = this.nowUs;
    while (!condition()) {
      if (this.nowUs - from > msMax * 1000) throw new Error(`not within ${msMax} ms`);
      this.nowUs += this.stepUs + 1000 * this.pace.step(this.nowUs);
    }
    return (this.nowUs - from) / 1000;
  }

  /** The recording so far. */
  recorded(): ServedScenario {
    this.cluster.checkpoint();
    const phases = { ...this.scenario.phases, chaosMs: this.events.at(-1)!.atMs };
    return JSON.parse(JSON.stringify({ ...this.scenario, workload: this.events, phases }));
  }
}

/** Creates a Fault or Clock object. */
export function controlObject(kind: "Fault" | "Clock", name: string, spec: object) {
  return { apiVersion: "seatrial.io/v1", kind, metadata: { name }, spec };
}

export function configMap(name: string) {
  return { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "default" } };
}

function placeOf(resource: string, name: string) {
  return { resource, namespace: resource.endsWith(".seatrial.io") ? "" : "default", name };
}
