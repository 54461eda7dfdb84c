import { CONTROLLERS } from "../models/controllers/index.ts";
import { mergedInformers } from "../models/controllers/manager.ts";
import { Drill, type Ending } from "../models/controllers/testing/drill.ts";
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
class Follower extends Drill<unknown, unknown, unknown> {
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
  const drill = new Follower(controller, transcript.settings ?? {}, transcript.startsAt);
  const { baseUs, maxUs } = controller.rateLimits ?? CONTROLLER_RATE_LIMITS;
  const versions = new Map<string, KubeObject>();
  const asked: Asked[] = [];
  const workers = new Map<string, Worker>();
  const failures = new Map<string, number>();

  const take = (key: string, next: ApiRequest | Ending): void => {
    workers.delete(key);
    if ("verb" in next) {
      const request = titleOf(next);
      asked.push({ at: drill.now, request, body: bodyOf(next, versions) });
      workers.set(key, { key, request, resume: drill.park(), call: null });
    } else if (next.kind !== "retry") failures.delete(key);
    else {
      const failed = failures.get(key) ?? 0;
      const due = drill.now + exponentialBackoff(baseUs, maxUs, failed);
      failures.set(key, failed + 1);
      drill.delayed.set(key, Math.min(due, drill.delayed.get(key) ?? due));
    }
  };
  const work = (): void => {
    while (workers.size < controller.workers) {
      const key = drill.queue.find((queued) => !workers.has(queued));
      if (key === undefined) return;
      drill.queue = drill.queue.filter((queued) => queued !== key);
      take(key, drill.sync(key));
    }
  };
  /** Delayed keys come at their own times. */
  const passTo = (at: Micros): void => {
    for (;;) {
      const due = Math.min(at, ...drill.delayed.values());
      drill.advance(Math.max(0, due - drill.now));
      if (due === at) return;
      work();
    }
  };

  let started = false;
  for (const step of transcript.steps) {
    const isFirstList = step.at === transcript.startsAt && step.kind === "shows";
    if (!started && !isFirstList) {
      started = true;
      drill.start();
    }
    if (step.at > drill.now) work();
    passTo(step.at);
    if (step.kind === "shows" || (step.kind === "answers" && step.response?.kind === "object")) {
      const object = step.kind === "shows" ? step.object : (step.response as { readonly object: KubeObject }).object;
      versions.set(`${nameOf(object)}@${object.metadata.resourceVersion}`, object);
    }
    if (step.kind === "shows") drill.show(step.object);
    else if (step.kind === "hides") {
      drill.reach(resourceOfKind(step.object.apiVersion, step.object.kind).name, revisionOf(step.object));
      drill.hide(step.object);
    } else if (step.kind === "lists") {
      drill.reach(step.resource, Number(step.version));
      if (RESYNCED.includes(step.resource)) drill.show(...drill.cached(step.resource));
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
  if (!started) drill.start();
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
