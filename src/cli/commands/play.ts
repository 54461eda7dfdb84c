import process from "node:process";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { shownPath } from "../../cluster/manifests/files.ts";
import { readManifests } from "../../cluster/manifests/index.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { inOrderOfKinds } from "../../cluster/scenario/user-manifests.ts";
import { manifestsBelow } from "../../loader/manifests.ts";
import { nodesIn } from "../../loader/nodes.ts";
import { UsageError } from "../../loader/usage-error.ts";
import { mustBeWritable, writeWhole } from "../../loader/writing.ts";
import { pageOfPlay } from "../../runner/pages/html.ts";
import { networkSuite } from "../../suites/network/suite.ts";
import { clusterToUse, PODS_MAX, podsAskedFor } from "../../tools/outages/cluster.ts";
import { EXAMPLES } from "../../web/play/examples.ts";
import type { Opening } from "../../web/play/journal.ts";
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
export async function play(paths: readonly string[], options: PlayCommandOptions): Promise<ExitStatus> {
  mustBeWritable({ "--html": options.html });
  const objects = paths.length === 0 ? example() : paths.flatMap(objectsAt);
  const pods = podsAskedFor(objects);
  if (pods > PODS_MAX) throw new UsageError(`the manifests ask for ${pods} pods: expected at most ${PODS_MAX}`);
  const title = paths.length === 0 ? "A cluster to play with" : paths.map(shownPath).join(", ");
  writeWhole(options.html, await pageOfPlay(openingOf(title, objects, options)));
  process.stdout.write(`Open it in a browser: ${shownPath(options.html)}\n`);
  if (options.open === true) await (await import("open")).default(options.html);
  return EXIT.holds;
}

function example(): readonly KubeObject[] {
  const text = EXAMPLES["Deployment with a Service"]!;
  return readManifests([{ path: "example.yaml", text }]).objects.map(({ object }) => object);
}

function objectsAt(path: string): readonly KubeObject[] {
  return manifestsBelow(networkSuite, path, (line) => void process.stderr.write(`${line}\n`)) as readonly KubeObject[];
}

function openingOf(title: string, objects: readonly KubeObject[], options: PlayCommandOptions): Opening {
  return {
    title,
    seed: options.seed,
    system: {
      ...clusterToUse(objects, nodesIn(options.nodes ?? [])),
      masters: options.masters,
      objects: inOrderOfKinds(objects as unknown as readonly ManifestSpec[]),
    },
  };
}
