import type { Violation } from "../../engine/harness/run.ts";
import type { Scenario } from "../../engine/harness/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite.ts";
import type { StoryLine } from "../../engine/narration/story.ts";
import { type Location, locateProperty, type PackedSources, type SourceFile } from "./code/sources.ts";
import type { PackedRecording } from "./recording.ts";

/** A property in a sentence, and its source. */
export interface PropertyDescription {
  readonly summary: string;
  readonly source: string;
  /** Its definition, if that was found. */
  readonly location?: Location;
}

/** @param files where to look for their definitions */
export function describeProperties(
  properties: AnySuite["properties"],
  files: readonly SourceFile[] = [],
): PageData["rules"] {
  return Object.fromEntries(
    properties.map(({ id, summary = "", source }) => {
      const location = locateProperty(files, { id, source });
      return [id, { summary, source, ...(location === null ? {} : { location }) }];
    }),
  );
}

/** The input of the page of a run. */
export interface PageData {
  readonly title: string;
  /** The name of the suite. */
  readonly suite: string;
  /** A description of the simulated system. */
  readonly summary: string;
  /** The ids of the only properties that are checked. Left out: all are. */
  readonly properties?: readonly string[];
  /** The properties, by id. */
  readonly rules: Readonly<Record<string, PropertyDescription>>;
  readonly scenario: Scenario;
  /** The violation, if it is known before the page has replayed the run. */
  readonly violation?: Pick<Violation, "property" | "explanation" | "atUs">;
  /** The events that led to the violation, if they are known before the page has replayed the run. */
  readonly story?: readonly StoryLine[];
  /** Whether the violation needs every fault and operation of the scenario. */
  readonly isShrunk?: boolean;
  /** The run, if the page cannot make it itself. */
  readonly recorded?: PackedRecording;
  /** The code of the models and properties. A recorded run only has that of the violated property. */
  readonly sources?: PackedSources;
}
