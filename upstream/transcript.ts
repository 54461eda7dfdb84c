import type { Micros } from "../models/kernel/index.ts";
import type { ApiResponse, ResourceName } from "../models/machinery/api.ts";
import type { Json, KubeObject, ResourceVersion } from "../models/machinery/kinds/index.ts";
import { keyOf } from "../models/machinery/meta.ts";
import { mergePatch, mergePatchBetween } from "../models/machinery/patch.ts";
import { resourceOfKind } from "../models/machinery/resources.ts";

/**
 * What one controller was shown in a run, and when its requests were answered: all that it can know of the world. Whoever
 * is shown the same must ask for the same, be it the model or the real controller.
 *
 * Times are microseconds of the controller's calendar clock, which begins at 2026-01-01T00:00:00Z.
 */
export interface Transcript {
  /** The file that the run came from, below the top of the project. */
  readonly scenario: string;
  readonly controller: string;
  /** The settings of a controller that the scenario has changed. */
  readonly settings?: object;
  /** What its informers watch. */
  readonly resources: readonly ResourceName[];
  /** When its informers had completed their first lists. */
  readonly startsAt: Micros;
  /** When the run ended: until then, it asked for nothing more. */
  readonly endsAt: Micros;
  /** How long it is watched after that, while nothing more is shown or answered. */
  readonly quietUs?: Micros;
  readonly steps: readonly TranscriptStep[];
}

export type TranscriptStep =
  /** An informer has a new version of an object; before `startsAt` ends, it is part of the first list. */
  | { readonly kind: "shows"; readonly at: Micros; readonly object: KubeObject }
  /** An informer has lost it. */
  | { readonly kind: "hides"; readonly at: Micros; readonly object: KubeObject }
  /** A watch has had its last event. What is shown or hidden of the resource from here on comes with the next list. */
  | { readonly kind: "breaks"; readonly at: Micros; readonly resource: ResourceName }
  /** The informer of a broken watch has its new list. */
  | { readonly kind: "lists"; readonly at: Micros; readonly resource: ResourceName; readonly version: ResourceVersion }
  /** The controller of the run has made a request; what is in it is left to whoever follows the transcript. */
  | { readonly kind: "asks"; readonly at: Micros; readonly call: string; readonly request: string }
  /** It is answered; null: no answer came. */
  | { readonly kind: "answers"; readonly at: Micros; readonly call: string; readonly response: ApiResponse | null };

/** An object in a file: its name, and what is new since the file last had it, as a merge patch. */
interface Change {
  readonly of: string;
  readonly patch: Json | null;
}

type Line = { readonly at: Micros } & (
  | { readonly shows: Change }
  | { readonly hides: Change }
  | { readonly breaks: ResourceName }
  | { readonly lists: ResourceName; readonly version: ResourceVersion }
  | { readonly asks: string; readonly call: string }
  | { readonly answers: string; readonly object: Change }
  | { readonly answers: string; readonly response: ApiResponse | null }
);

/** `replicasets default/web-1`. */
export function nameOf(object: KubeObject): string {
  return `${resourceOfKind(object.apiVersion, object.kind).name} ${keyOf(object)}`;
}

/** One line of JSON a step, after a first line about the whole. */
export function writeTranscript({ steps, ...about }: Transcript): string {
  const known = new Map<string, KubeObject>();
  const changeOf = (object: KubeObject): Change => {
    const of = nameOf(object);
    const patch = mergePatchBetween(known.get(of) ?? {}, object);
    known.set(of, object);
    return { of, patch };
  };
  const lineOf = (step: TranscriptStep): Line => {
    const { at } = step;
    switch (step.kind) {
      case "shows":
        return { at, shows: changeOf(step.object) };
      case "hides":
        return { at, hides: changeOf(step.object) };
      case "breaks":
        return { at, breaks: step.resource };
      case "lists":
        return { at, lists: step.resource, version: step.version };
      case "asks":
        return { at, asks: step.request, call: step.call };
      case "answers":
        return step.response?.kind === "object"
          ? { at, answers: step.call, object: changeOf(step.response.object) }
          : { at, answers: step.call, response: step.response };
    }
  };
  return [about, ...steps.map(lineOf)].map((line) => `${JSON.stringify(line)}\n`).join("");
}

export function readTranscript(text: string): Transcript {
  const known = new Map<string, KubeObject>();
  const objectOf = ({ of, patch }: Change): KubeObject => {
    const before = known.get(of) as unknown as Json | undefined;
    const object = (patch === null ? before : mergePatch(before, patch)) as unknown as KubeObject;
    known.set(of, object);
    return object;
  };
  const stepOf = (line: Line): TranscriptStep => {
    const { at } = line;
    if ("shows" in line) return { kind: "shows", at, object: objectOf(line.shows) };
    if ("hides" in line) return { kind: "hides", at, object: objectOf(line.hides) };
    if ("breaks" in line) return { kind: "breaks", at, resource: line.breaks };
    if ("lists" in line) return { kind: "lists", at, resource: line.lists, version: line.version };
    if ("asks" in line) return { kind: "asks", at, call: line.call, request: line.asks };
    if (!("object" in line)) return { kind: "answers", at, call: line.answers, response: line.response };
    const response: ApiResponse = { kind: "object", object: objectOf(line.object), warnings: [] };
    return { kind: "answers", at, call: line.answers, response };
  };
  const [about, ...lines] = text
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => JSON.parse(line));
  return { ...(about as Omit<Transcript, "steps">), steps: (lines as Line[]).map(stepOf) };
}
