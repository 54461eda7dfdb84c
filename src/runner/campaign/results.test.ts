import { expect, test } from "vitest";
import { SAMPLE_HOLDS } from "../../engine/reporters/sample.ts";
import { mergeResults } from "./results.ts";

test("parts of a campaign that ran with different engines are refused", () => {
  const merge = (...engines: string[]) =>
    mergeResults(
      engines.map((db, index) => {
        const suites = [{ ...SAMPLE_HOLDS.suites[0]!, runHashes: "", engines: { db } }];
        return { file: `${index}.json`, result: { ...SAMPLE_HOLDS, shard: { index, of: 2 }, suites } };
      }),
    );
  expect(merge("pglite", "pglite").suites[0]!.engines).toEqual({ db: "pglite" });
  expect(() => merge("postgres 15", "pglite")).toThrow(
    /1.json: expected the engine of db in .* postgres 15, as in 0.json/,
  );
});
