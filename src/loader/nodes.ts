import process from "node:process";
import type { KubeObject, Node } from "../../models/machinery/kinds/index.ts";
import { formatDiagnostics, type Manifests, readStoredObjects } from "../cluster/manifests/index.ts";
import { loadManifestFile } from "./manifests.ts";
import { UsageError } from "./usage-error.ts";

/** The nodes in files from `kubectl get nodes -o yaml`. */
export function loadNodes(files: readonly string[]): readonly Node[] {
  if (files.length === 0) return [];
  const read = readStoredObjects(files.map(loadManifestFile));
  printManifestWarnings(read);
  if (read.flaws.length > 0) throw new UsageError(...formatDiagnostics(read.flaws));
  const nodes = read.objects.map(({ object }) => object).filter(isNode);
  if (nodes.length === 0) throw new UsageError(`${files.join(", ")}: expected at least one Node`);
  return nodes;
}

function isNode(object: KubeObject): object is Node {
  return object.kind === "Node";
}

/** Prints the warnings about manifests, except for what is not simulated: that belongs to the result. */
export function printManifestWarnings({ warnings }: Manifests): void {
  const others = warnings.filter(({ message }) => !message.includes("not simulated"));
  for (const line of formatDiagnostics(others)) process.stderr.write(`warning: ${line}\n`);
}
