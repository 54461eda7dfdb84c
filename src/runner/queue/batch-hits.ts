import { type FileCoverage, SourceMismatchError } from "../../engine/harness/results/code-coverage.ts";
import type { FileHits } from "../../instrumentation/counters.ts";
import { readSource } from "../../os/own-files.ts";
import { layoutOf } from "../coverage/instrument.ts";
import { listModels } from "../coverage/selection.ts";

/** The coverage hits of a batch, in a form that can be sent as JSON. */
export type PackedHits = readonly { readonly layout: string; readonly counts: readonly number[] }[];

/**
 * Converts coverage hits to JSON data for the queue. For seatrial's own models, omits the mapping from counters to
 * lines and branches (the layout): it would be most of a batch's size, and the coordinating command has the same
 * sources.
 */
export function packHits(hits: readonly FileHits[]): PackedHits {
  return hits.map(({ layout, counts }) => {
    const { origin, path, sourceHash } = JSON.parse(layout) as FileCoverage;
    return {
      layout: origin === "seatrial" ? JSON.stringify({ origin, path, sourceHash }) : layout,
      counts: [...counts],
    };
  });
}

/**
 * Prepares to restore the mappings from coverage counters to lines and branches (layouts) that queue workers omit for
 * seatrial's models: see `packHits`. Reads the sources of the models now, because they may be edited during a long
 * campaign.
 *
 * @returns a function that restores the layouts of models. It throws SourceMismatchError when a worker has measured
 *   another version
 */
export function prepareLayouts(): (hits: readonly FileHits[]) => readonly FileHits[] {
  const models = new Map(listModels().map((file) => [file.path, { file, source: readSource(file.file) }]));
  return (hits) =>
    hits.map(({ layout, counts }) => {
      const { origin, path, sourceHash } = JSON.parse(layout) as FileCoverage;
      if (origin !== "seatrial") return { layout, counts };
      const model = models.get(path);
      const restored = model === undefined ? null : layoutOf(model.file, model.source);
      if (restored?.sourceHash !== sourceHash)
        throw new SourceMismatchError(`${path}: a worker has measured another version of this file`);
      return { layout: JSON.stringify(restored), counts };
    });
}
