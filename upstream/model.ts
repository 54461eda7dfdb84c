import { CONTROLLERS } from "../models/controllers/index.ts";
import { mergedInformers } from "../models/controllers/manager.ts";
import { ControllerHarness, type Ending } from "../models/controllers/testing/harness.ts";
import type { Micros } from "../models/kernel/index.ts";
import type { ApiRequest, ApiResponse } from "../models/machinery/api.ts";
import { exponentialBackoff } from "../models/machinery/client/backoff.ts";
import { CONTROLLER_RATE_LIMITS } from "../models/machinery/client/workqueue.ts";
import type { Json, KubeObject } from "../models/machinery/kinds/index.ts";
import { revisionOf } from "../models/machinery/meta.ts";
import { mergePatchBetween } from "../models/machinery/patch.ts";
import { resourceOfKind } from "../models/machinery/resources.ts";
import { titleOf } from "./recorder.ts";
import { nameOf, type Transcript } from "./transcript.ts";

/** A request, as `results/` has those of the real controller. */
export interface Asked {
  readonly at: Micros;
  readonly request: string;
  /** What it sends; of an update, what differs from the version that it had read. */
  readonly body: Json;
}

/** A controller that reads the calendar clock of the transcript. */
class Follower extends ControllerHarness<unknown, unknown, unknown> {
  override readonly skewUs = 0;

  /** Leaves the sync that waits to a worker of its own, and gives the way to answer it. */
  park(): Resume {
    const { waiting } = this;
    this.waiting = null;
    return (response) => {
      this.waiting = waiting;
      return this.answer(response);
    };
  }
}

type Resume = (response: ApiResponse | null) => ApiRequest | Ending;

/** A sync that waits for an answer. `call` is its request in the transcript, once that has come. */
interface Worker {
  readonly key: string;
  readonly request: string;
  readonly resume: Resume;
  call: string | null;
}

/** The resources whose informers report unchanged objects after a new list. */
const RESYNCED = mergedInformers(CONTROLLERS).flatMap(({ resource, resyncUs }) => (resyncUs > 0 ? [resource] : []));

/** Shows the model's controller a transcript, and gives what it asks for. */
export function followModel(transcript: Transcript): readonly Asked[] {
  const controller = CONTROLLERS.find(({ name }) => name === transcript.controller)!;
  const harness = new Follower(controller, transcript.settings ?? {}, transcript.startsAt);
  const { baseUs, maxUs } = controller.rateLimits ?? CONTROLLER_RATE_LIMITS;
  const versions = new Map<string, KubeObject>();
  const asked: Asked[] = [];
  const workers = new Map<string, Worker>();
  const failures = new Map<string, number>();

  const take = (key: string, next: ApiRequest | Ending): void => {
    workers.delete(key);
    if ("verb" in next) {
      const request = titleOf(next);
      asked.push({ at: harness.now, request, body: bodyOf(next, versions) });
      workers.set(key, { key, request, resume: harness.park(), call: null });
    } else if (next.kind !== "retry") failures.delete(key);
    else {
      const failed = failures.get(key) ?? 0;
      const due = harness.now + exponentialBackoff(baseUs, maxUs, failed);
      failures.set(key, failed + 1);
      harness.delayed.set(key, Math.min(due, harness.delayed.get(key) ?? due));
    }
  };
  const work = (): void => {
    while (workers.size < controller.workers) {
      const key = harness.queue.find((queued) => !workers.has(queued));
      if (key === undefined) return;
      harness.queue = harness.queue.filter((queued) => queued !== key);
      take(key, harness.sync(key));
    }
  };
  /** Delayed keys come at their own times. */
  const passTo = (at: Micros): void => {
    for (;;) {
      const due = Math.min(at, ...harness.delayed.values());
      harness.advance(Math.max(0, due - harness.now));
      if (due === at) return;
      work();
    }
  };

  let started = false;
  for (const step of transcript.steps) {
    const isFirstList = step.at === transcript.startsAt && step.kind === "shows";
    if (!started && !isFirstList) {
      started = true;
      harness.start();
    }
    if (step.at > harness.now) work();
    passTo(step.at);
    if (step.kind === "shows" || (step.kind === "answers" && step.response?.kind === "object")) {
      const object = step.kind === "shows" ? step.object : (step.response as { readonly object: KubeObject }).object;
      versions.set(`${nameOf(object)}@${object.metadata.resourceVersion}`, object);
    }
    if (step.kind === "shows") harness.show(step.object);
    else if (step.kind === "hides") {
      harness.reach(resourceOfKind(step.object.apiVersion, step.object.kind).name, revisionOf(step.object));
      harness.hide(step.object);
    } else if (step.kind === "lists") {
      harness.reach(step.resource, Number(step.version));
      if (RESYNCED.includes(step.resource)) harness.show(...harness.cached(step.resource));
    } else if (step.kind === "answers") {
      const worker = [...workers.values()].find(({ call }) => call === step.call)!;
      take(worker.key, worker.resume(step.response));
    } else if (step.kind === "asks") {
      work();
      const worker = [...workers.values()].find(({ call, request }) => call === null && request === step.request);
      // As for the real controller, nothing more is shown or answered.
      if (worker === undefined) break;
      worker.call = step.call;
    }
  }
  if (!started) harness.start();
  work();
  passTo(transcript.endsAt + (transcript.quietUs ?? 0));
  work();
  return inOrder(asked);
}

/** Workers that ask at the same time do so in any order. `results/` has them by title. */
function inOrder(asked: readonly Asked[]): readonly Asked[] {
  return asked.toSorted(
    (one, two) => one.at - two.at || Number(one.request > two.request) - Number(one.request < two.request),
  );
}

function bodyOf(request: ApiRequest, versions: ReadonlyMap<string, KubeObject>): Json {
  switch (request.verb) {
    case "create":
      return request.object as unknown as Json;
    case "update": {
      const { object } = request;
      const read = versions.get(`${nameOf(object)}@${object.metadata.resourceVersion}`);
      return mergePatchBetween(withoutZeros(read, WRITTEN_ZEROS), withoutZeros(object, WRITTEN_ZEROS));
    }
    case "patch":
      return request.patch;
    case "delete":
      return { apiVersion: "v1", kind: "DeleteOptions", ...request.options } as Json;
    default:
      return null;
  }
}

/** Numbers that Go writes even when they are 0: they are pointers, or have no `omitempty`. */
const WRITTEN_ZEROS = ["replicas", "terminatingReplicas"];

/** The value without fields that are empty, which Go leaves out; null where nothing is left. */
export function withoutZeros(value: unknown, kept: readonly string[] = []): unknown {
  if (Array.isArray(value)) return value.length === 0 ? null : value.map((element) => withoutZeros(element, kept));
  if (typeof value !== "object" || value === null) return value || null;
  const entries = Object.entries(value)
    .map(([key, part]) => [key, part === 0 && kept.includes(key) ? 0 : withoutZeros(part, kept)] as const)
    .filter(([, part]) => part !== null);
  return entries.length === 0 ? null : Object.fromEntries(entries);
}
