import process from "node:process";
import type { KubeObject, Pod } from "../../../models/machinery/kinds/index.ts";
import type { Profile } from "../../../models/scheduler/framework/profile.ts";
import { readConfiguration } from "../../../models/scheduler/plugins/config.ts";
import { defaultProfile } from "../../../models/scheduler/plugins/index.ts";
import { formatDiagnostics, parseFieldPath, readStoredObjects } from "../../cluster/manifests/index.ts";
import { readDocument } from "../../loader/document.ts";
import { loadManifestFile } from "../../loader/manifests.ts";
import { UsageError } from "../../loader/usage-error.ts";
import { assertWritable } from "../../loader/writing.ts";
import { placePods } from "../../tools/schedule/place.ts";
import { renderExplanation, renderPods } from "../../tools/schedule/render.ts";
import { type PodResult, podResult } from "../../tools/schedule/result.ts";
import { withPodsOfWorkloads } from "../../tools/schedule/workloads.ts";
import { ResultWriter } from "../../tools/schedule/writer.ts";
import { EXIT, type ExitStatus } from "../exit.ts";
import { colorsFor } from "../paint.ts";

/** The options of `schedule`, as commander gives them. */
export interface ScheduleCommandOptions {
  readonly nodes: readonly string[];
  readonly pods: readonly string[];
  readonly explain?: true;
  readonly json?: string;
  readonly config?: string;
  readonly allPlugins?: true;
}

/** Prints which node the Kubernetes scheduler would give each pod, and why. */
export async function scheduleCommand(options: ScheduleCommandOptions): Promise<ExitStatus> {
  const { nodes, pods, explain, json, config, allPlugins } = options;
  const profiles = config === undefined ? [defaultProfile()] : profilesIn(config);
  const objects = withPodsOfWorkloads(objectsIn([...new Set([...nodes, ...pods])]));
  const has = (kind: string) => objects.some((object) => object.kind === kind);
  if (!has("Node")) throw new UsageError(`${nodes.join(", ")}: expected at least one Node`);
  if (!has("Pod")) throw new UsageError(`${pods.join(", ")}: expected at least one Pod, or a workload that has pods`);
  const { placements, foreign } = placePods(objects, profiles, allPlugins === true);
  assertWritable({ "--json": json });
  const isExplained = explain === true || (allPlugins === true && json === undefined);
  const paint = colorsFor(process.stdout);
  for (const { metadata, spec } of foreign)
    warn(
      `${metadata.namespace}/${metadata.name} is skipped: it asks for another scheduler, ${spec.schedulerName ?? "default-scheduler"}`,
    );
  const writer = json === undefined ? null : new ResultWriter(json);
  const results: PodResult[] = [];
  const explanations: string[] = [];
  for (const placement of placements) {
    const result = podResult(placement, isExplained || writer !== null);
    writer?.add(result);
    if (isExplained) explanations.push(renderExplanation(result, paint));
    results.push({ ...result, nodes: {} });
  }
  const hadNodes = results.length > 0 && objects.every((object) => object.kind !== "Pod" || hasNode(object));
  if (hadNodes) warn("every pod already has a node: each is placed again, with the others where they are");
  if (results.length === 0) warn("no pod is waiting for a node: each one has a node (spec.nodeName) or has ended");
  else process.stdout.write(renderPods(results, paint));
  for (const explanation of explanations) process.stdout.write(explanation);
  return writer === null || writer.end() ? EXIT.holds : EXIT.fault;
}

function hasNode(pod: KubeObject): boolean {
  return ((pod as Pod).spec.nodeName ?? "") !== "";
}

function warn(line: string): void {
  process.stderr.write(`warning: ${line}\n`);
}

/** The objects of the files, as the cluster stores them. */
function objectsIn(files: readonly string[]): readonly KubeObject[] {
  const { objects, warnings, flaws } = readStoredObjects(files.map(loadManifestFile));
  for (const line of formatDiagnostics(warnings)) warn(line);
  if (flaws.length > 0) throw new UsageError(...formatDiagnostics(flaws));
  // If an object is given twice, the last one takes the place of the first.
  const byKey = new Map<string, KubeObject>();
  for (const { object } of objects) {
    const { namespace = "", name } = object.metadata;
    byKey.set(`${object.apiVersion} ${object.kind}/${namespace}/${name}`, object);
  }
  return [...byKey.values()];
}

function profilesIn(file: string): readonly Profile[] {
  const document = readDocument(file);
  const read = readConfiguration(document.value);
  switch (read.kind) {
    case "configuration":
      return read.configuration.profiles;
    case "flaws":
      return document.reject(read.flaws.map(({ field, message }) => ({ path: [...parseFieldPath(field)], message })));
  }
}
