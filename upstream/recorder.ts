import type { ClusterTypes } from "../models/cluster/types.ts";
import { CONTROLLERS } from "../models/controllers/index.ts";
import { type Input, type Micros, mapDifference, mapEach, mapHas } from "../models/kernel/index.ts";
import type { ApiRequest, ResourceName } from "../models/machinery/api.ts";
import type { ApiState, PendingCall } from "../models/machinery/client/types.ts";
import type { KubeObject } from "../models/machinery/kinds/index.ts";
import type { Property } from "../src/engine/checkers/property.ts";
import { runScenario } from "../src/engine/harness/run/run.ts";
import type { Scenario } from "../src/engine/harness/suite/scenario.ts";
import type { AnySuite } from "../src/engine/harness/suite/suite.ts";
import { nameOf, type Transcript, type TranscriptStep } from "./transcript.ts";

/** `update replicasets default/web-1 status`; what a create makes has no name yet. */
export function titleOf(request: ApiRequest): string {
  const { verb, resource, namespace } = request;
  const name = "name" in request ? request.name : "";
  const subresource = "subresource" in request ? request.subresource : "";
  return [verb, resource, [namespace, name].filter((part) => part !== "").join("/"), subresource]
    .filter((part) => part !== "")
    .join(" ");
}

/** Whose transcript it is: a controller of the manager, or the scheduler. */
interface Part {
  /** What its informers watch; null: all that its process does. */
  readonly resources: readonly ResourceName[] | null;
  hasStarted(state: ClusterTypes["state"]): boolean;
  settingsIn(state: ClusterTypes["state"]): object | undefined;
  isOwn(call: PendingCall, state: ClusterTypes["state"]): boolean;
}

const SCHEDULER: Part = {
  resources: null,
  hasStarted: (state) =>
    state.kind === "scheduler" && state.phase === "leading" && state.api.informers.every(({ synced }) => synced),
  settingsIn: () => undefined,
  isOwn: ({ request }) => request.resource !== "leases" && request.resource !== "events",
};

function partOf(name: string, resources: readonly ResourceName[] | undefined): Part {
  if (name === "scheduler") return SCHEDULER;
  const controller = CONTROLLERS.find((one) => one.name === name);
  if (controller === undefined) throw new Error(`no controller is called ${name}`);
  return {
    resources: resources ?? controller.informers.map(({ resource }) => resource),
    hasStarted: (state) =>
      state.kind === "controllerManager" && state.slots.some((slot) => slot.name === name && slot.started),
    settingsIn: (state) => (state.kind === "controllerManager" ? state.config.settings[name] : undefined),
    // A manager has slots only for the controllers that are enabled.
    isOwn: ({ tag }, state) =>
      state.kind === "controllerManager" && state.slots[(tag as { slot?: number }).slot ?? -1]?.name === name,
  };
}

/** How much of a run is written down. */
interface Excerpt {
  /** By the component's calendar clock. */
  readonly fromUs: Micros;
  readonly toUs: Micros;
  /** The property that ends the run where it is violated; others are not watched. */
  readonly until: string;
  /** Undefined: all that the controller watches. */
  readonly resources: readonly ResourceName[] | undefined;
}

/**
 * Runs a scenario, and writes down the part that one controller of the leading manager, or the scheduler, has in it. The
 * transcript begins again where the process restarts or its clock goes back: the real component then starts there.
 *
 * @throws Error when another process takes the lead, or none does
 */
export function recordPart(
  suite: AnySuite,
  scenario: Scenario,
  of: Pick<Transcript, "scenario" | "controller">,
  { fromUs, toUs, until, resources }: Excerpt,
): Transcript {
  const recorder = new Recorder(partOf(of.controller, resources), fromUs, toUs);
  const watches: Property<ClusterTypes> = {
    id: "upstream/transcript",
    kind: "always",
    source: "",
    monitor: () => ({
      onStep: (process, before, after, input) => recorder.step(process.id, before, after, input as Input<ClusterTypes>),
    }),
  };
  const watched = suite.properties.filter(({ id }) => id === until);
  runScenario({ ...suite, properties: [watches, ...watched] } as AnySuite, scenario);
  return { ...of, ...recorder.end() };
}

class Recorder {
  readonly #part: Part;
  readonly #fromUs: Micros;
  readonly #toUs: Micros;
  readonly #asked = new Set<string>();
  #steps: TranscriptStep[] = [];
  readonly #resources = new Set<ResourceName>();
  #process: string | null = null;
  #settings: object | undefined;
  #startsAt = 0;
  #endsAt = 0;

  constructor(part: Part, fromUs: Micros, toUs: Micros) {
    this.#toUs = toUs;
    this.#fromUs = fromUs;
    this.#part = part;
  }

  step(process: string, before: ClusterTypes["state"], after: ClusterTypes["state"], input: Input<ClusterTypes>): void {
    if (!this.#part.hasStarted(after) || !("api" in after) || !("api" in before)) return;
    if ((this.#process === null && input.wall < this.#fromUs) || input.wall > this.#toUs) return;
    const old = before.api as ApiState;
    const now = after.api as ApiState;
    if (this.#process !== null && this.#process !== process) throw new Error(`${process} leads after ${this.#process}`);
    const begins = this.#process === null || !this.#part.hasStarted(before) || input.wall < this.#endsAt;
    this.#endsAt = input.wall;
    if (begins) {
      this.#process = process;
      this.#settings = this.#part.settingsIn(after);
      this.#steps = [];
      this.#asked.clear();
      this.#startsAt = input.wall;
      for (const { spec, objects } of now.informers) {
        if (this.#part.resources?.includes(spec.resource) === false) continue;
        this.#resources.add(spec.resource);
        mapEach(objects, "", null, (object) => this.#shows(object));
      }
    } else this.#news(old, now, input);
    this.#calls(old, now, input, (pending) => pending.informer < 0 && this.#part.isOwn(pending, after));
  }

  end(): Omit<Transcript, "scenario" | "controller"> {
    if (this.#process === null) throw new Error("nobody has started to lead");
    const part = {
      resources: [...this.#resources],
      startsAt: this.#startsAt,
      endsAt: this.#endsAt,
      steps: this.#steps,
    };
    return this.#settings === undefined ? part : { settings: this.#settings, ...part };
  }

  #shows(object: KubeObject): void {
    this.#steps.push({ kind: "shows", at: this.#endsAt, object });
  }

  #hides(object: KubeObject): void {
    this.#steps.push({ kind: "hides", at: this.#endsAt, object });
  }

  /** The watch breaks just after its last event, so that a real reflector has ended its random backoff in time. */
  #breaks(resource: ResourceName): void {
    const last = this.#steps.findLastIndex((step) => {
      if (step.kind === "shows" || step.kind === "hides")
        return step.at === this.#startsAt || nameOf(step.object).startsWith(`${resource} `);
      return step.kind === "lists" && step.resource === resource;
    });
    this.#steps.splice(last + 1, 0, { kind: "breaks", at: this.#steps[last]?.at ?? this.#startsAt, resource });
  }

  /** What is new in the caches. A message of a watch may have several versions of one object. */
  #news(before: ApiState, after: ApiState, input: Input<ClusterTypes>): void {
    const message = input.kind === "receive" ? input.message : null;
    after.informers.forEach(({ spec: { resource }, objects, phase, resourceVersion: version }, index) => {
      const { objects: old, phase: oldPhase, watchId } = before.informers[index]!;
      if (!this.#resources.has(resource)) return;
      if (oldPhase === "listing" && phase === "opening") {
        this.#breaks(resource);
        mapDifference(old, objects, (_, had, has) => (has === undefined ? this.#hides(had!) : this.#shows(has)));
        this.#steps.push({ kind: "lists", at: this.#endsAt, resource, version });
      }
      if (old === objects || message?.kind !== "apiWatchEvents" || message.watchId !== watchId) return;
      for (const { type, object } of message.events)
        if (type === "DELETED") this.#hides(object);
        else if (type !== "BOOKMARK") this.#shows(object);
    });
  }

  #calls(before: ApiState, after: ApiState, input: Input<ClusterTypes>, isOwn: (call: PendingCall) => boolean): void {
    const at = this.#endsAt;
    mapEach(before.calls, "", null, (_, call) => {
      if (!this.#asked.has(call) || mapHas(after.calls, call)) return;
      const message = input.kind === "receive" ? input.message : null;
      const response = message?.kind === "apiAnswer" && message.id === call ? message.response : null;
      this.#steps.push({ kind: "answers", at, call, response });
    });
    mapEach(after.calls, "", null, (pending, call) => {
      if (!isOwn(pending) || mapHas(before.calls, call)) return;
      this.#asked.add(call);
      this.#steps.push({ kind: "asks", at, call, request: titleOf(pending.request) });
    });
  }
}
