/** The place of the public test data: Kubernetes' own test tables and recorded histories. It is not in the repository. */
import { existsSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";

const CHECKOUT = fileURLToPath(new URL("..", import.meta.url));

/** The data sets. Each is a folder of that name. */
export type DataSet = "histories" | "kubernetes";

export interface DataFolder {
  /** Absolute, and ends with a separator. */
  readonly path: string;
  /** Why the data cannot be used, or null if the folder exists. */
  readonly missing: string | null;
}

/** {@link DataFolder.missing} starts with this if nobody has named a folder. Even a strict run accepts that. */
export const NO_DATA = "no test data in";

const SOURCES: Readonly<Record<DataSet, string>> = {
  histories: "the folder test_data of github.com/anishathalye/porcupine, v1.3.0",
  kubernetes: "the tables of the unit tests of github.com/kubernetes/kubernetes, v1.36",
};

/** The folder of a data set below SEATRIAL_TEST_DATA. A relative setting starts at the checkout. */
export function dataFolder(set: DataSet, env: NodeJS.ProcessEnv = process.env): DataFolder {
  const named = env["SEATRIAL_TEST_DATA"];
  const path = join(resolve(CHECKOUT, named || "../shared/data"), set);
  const problem = named ? `SEATRIAL_TEST_DATA is set, but there is no folder ${path}` : `${NO_DATA} ${path}`;
  const advice = `It comes from ${SOURCES[set]}; docs/internals/testing.md#public-test-data says how to set it up`;
  return { path: path + sep, missing: existsSync(path) ? null : `${problem}. ${advice}` };
}
