/**
 * The common structure of most API features: objects that govern requests, such as roles or policies, change while
 * those requests are made.
 */

import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { onSend, outage } from "../../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../../engine/simulator/faults.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { listOf } from "../../draws.ts";
import { episodeStart, refOf, session } from "../../episode.ts";
import { laggingServer } from "../../episodes/watch-delays.ts";
import { type ClusterPart, type Command, type FeatureContext, joinParts } from "../feature.ts";

interface Options {
  readonly as?: string;
  readonly subresource?: "status" | "resize" | "approval";
  /** Whether the request is a dry run. Defaults to true. */
  readonly dryRun?: boolean;
}

export const command = {
  apply: (...objects: readonly ManifestSpec[]): Command => ({ kind: "apply", objects, manifests: [] }),
  delete: (object: ManifestSpec): Command => ({ kind: "delete", ...refOf(object), wait: false }),
  create: (object: ManifestSpec, options: Omit<Options, "subresource"> = {}): Command => ({
    kind: "create",
    objects: [object],
    manifests: [],
    dryRun: true,
    ...options,
  }),
  patch: (object: ManifestSpec, patch: ManifestSpec, options: Options = {}): Command => ({
    kind: "patch",
    ...refOf(object),
    type: "merge",
    patch,
    dryRun: true,
    ...options,
  }),
};

/**
 * Generates the commands for one change of an object: applying one of its `versions`, deleting it, or deleting and
 * recreating it.
 */
export function changeOf(versions: Arbitrary<ManifestSpec>): Arbitrary<readonly Command[]> {
  return versions.chain((one) =>
    weighted([3, [command.apply(one)]], [1, [command.delete(one)]], [1, [command.delete(one), command.apply(one)]]),
  );
}

/** Generates the first version of each of these objects, after some fixed ones, and the changes of any of them. */
export function changing(versions: readonly Arbitrary<ManifestSpec>[], fixed: readonly ManifestSpec[] = []) {
  const objects = fc.tuple(...versions).map((drawn) => [...fixed, ...drawn]);
  return { objects, change: changeOf(fc.oneof(...versions)) };
}

interface Rounds {
  /** The objects that exist from the start. */
  readonly objects: Arbitrary<readonly ManifestSpec[]>;
  readonly change: Arbitrary<readonly Command[]>;
  readonly request: Arbitrary<Command>;
  /** The number of requests to send with each change of the objects that govern them, such as roles or policies. */
  readonly count: number;
}

const ROUNDS = 4;

/**
 * Generates the faults, if any, for a batch of requests that begins at `atMs`: the API servers lag behind the store, or
 * one is killed just as it calls the store.
 */
export function faultsOf({ cast }: FeatureContext, atMs: number): Arbitrary<readonly Fault[]> {
  return fc
    .tuple(fc.integer({ min: 100, max: 2500 }), fc.integer({ min: 1, max: 6 }))
    .chain(([durationMs, nth]) =>
      weighted<readonly Fault[]>(
        [10, []],
        [4, cast.apiServers.flatMap((server) => laggingServer(cast, server, { atMs }, durationMs))],
        [1, [outage("kill", { atMs, on: onSend("api", "call", nth) }, "self", 100)]],
      ),
    );
}

/**
 * Generates several rounds, each with one change and some requests. The requests either follow the change in the same
 * session, or race with it from another session.
 */
export function inRounds(context: FeatureContext, { objects, change, request, count }: Rounds): Arbitrary<ClusterPart> {
  const round = episodeStart(context, 1000).chain((atMs) =>
    fc
      .tuple(change, listOf(request, count), session, fc.option(session, { freq: 2 }), faultsOf(context, atMs - 1))
      .map(([changes, requests, first, second, faults]) => ({
        faults,
        workload: [
          ...changes.map((one) => ({ ...one, atMs, session: first })),
          ...requests.map((one) => ({ ...one, atMs, session: second ?? first })),
        ],
      })),
  );
  const system = { config: { apiServer: { disableAdmissionPlugins: [] } } };
  return fc
    .tuple(objects, listOf(round, ROUNDS))
    .map(([first, rounds]) => joinParts([{ objects: first, system }, ...rounds]));
}
