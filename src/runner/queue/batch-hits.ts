import { readFileSync } from "node:fs";
import { type FileCoverage, SourceMismatchError } from "../../engine/harness/code-coverage.ts";
import type { FileHits } from "../../instrumentation/counters.ts";
import { layoutOf } from "../coverage/instrument.ts";
import { listModels } from "../coverage/selection.ts";

/** The hits of a batch as JSON. */
export type PackedHits = readonly { readonly layout: string; readonly counts: readonly number[] }[];

/** The layouts of models are left out. They would be most of a batch's size, and the command has the same sources. */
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
 * Reads the sources of the models now, because somebody may edit them during a long campaign.
 *
 * @returns gives models their layouts back. It throws SourceMismatchError when a worker has measured another version
 */
export function prepareLayouts(): (hits: readonly FileHits[]) => readonly FileHits[] {
  const models = new Map(listModels().map((file) => [file.path, { file, source: readFileSync(file.file, "utf8") }]));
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
