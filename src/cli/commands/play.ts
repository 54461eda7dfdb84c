import process from "node:process";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { displayPath } from "../../cluster/manifests/files.ts";
import { readManifests } from "../../cluster/manifests/index.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { inInstallOrder } from "../../cluster/scenario/user-manifests.ts";
import { loadManifests } from "../../loader/manifests.ts";
import { loadNodes } from "../../loader/nodes.ts";
import { UsageError } from "../../loader/usage-error.ts";
import { assertWritable, writeAtomically } from "../../loader/writing.ts";
import { renderPlayPage } from "../../runner/pages/html.ts";
import { networkSuite } from "../../suites/network/suite.ts";
import { interactiveClusterSpec, PODS_MAX, totalDesiredPods } from "../../tools/outages/cluster.ts";
import { EXAMPLES } from "../../web/play/examples.ts";
import type { InitialScenario } from "../../web/play/journal.ts";
import { EXIT, type ExitStatus } from "../exit.ts";

/** The options of `play`, as commander gives them. */
export interface PlayCommandOptions {
  readonly nodes?: readonly string[];
  readonly masters: number;
  readonly seed: number;
  readonly html: string;
  readonly open?: boolean;
}

/** Writes a page with a cluster that people use and break. */
export async function playCommand(paths: readonly string[], options: PlayCommandOptions): Promise<ExitStatus> {
  assertWritable({ "--html": options.html });
  const objects = paths.length === 0 ? example() : paths.flatMap(objectsAt);
  const pods = totalDesiredPods(objects);
  if (pods > PODS_MAX) throw new UsageError(`the manifests ask for ${pods} pods: expected at most ${PODS_MAX}`);
  const title = paths.length === 0 ? "A cluster to play with" : paths.map(displayPath).join(", ");
  writeAtomically(options.html, await renderPlayPage(openingOf(title, objects, options)));
  process.stdout.write(`Open it in a browser: ${displayPath(options.html)}\n`);
  if (options.open === true) await (await import("open")).default(options.html);
  return EXIT.holds;
}

function example(): readonly KubeObject[] {
  const text = EXAMPLES["Deployment with a Service"]!;
  return readManifests([{ path: "example.yaml", text }]).objects.map(({ object }) => object);
}

function objectsAt(path: string): readonly KubeObject[] {
  return loadManifests(networkSuite, path, (line) => void process.stderr.write(`${line}\n`)) as readonly KubeObject[];
}

function openingOf(title: string, objects: readonly KubeObject[], options: PlayCommandOptions): InitialScenario {
  return {
    title,
    seed: options.seed,
    system: {
      ...interactiveClusterSpec(objects, loadNodes(options.nodes ?? [])),
      masters: options.masters,
      objects: inInstallOrder(objects as unknown as readonly ManifestSpec[]),
    },
  };
}
