/** Tests that need the public test data. */
import { readFileSync } from "node:fs";
import { describe, test } from "vitest";
import { type DataSet, dataFolder } from "./data-folder.ts";

/** A data set that exists. */
export interface TestData {
  /** Absolute, and ends with a separator. */
  readonly folder: string;
  /** The content of a JSON file in the folder. */
  json<T>(file: string): T;
}

/** Like `describe`. Without the data set, `define` is not called, and one skipped test says why. */
export function describeWithData(name: string, set: DataSet, define: (data: TestData) => void): void {
  const { path, missing } = dataFolder(set);
  if (missing !== null) test(name, ({ skip }) => skip(missing));
  else describe(name, () => define({ folder: path, json: (file) => JSON.parse(readFileSync(path + file, "utf8")) }));
}
