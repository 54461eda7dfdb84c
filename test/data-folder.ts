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

/** Every value of {@link DataFolder.missing} starts with this. */
export const NO_DATA = "no test data in";

/** The folder of a data set below SEATRIAL_TEST_DATA. A relative setting starts at the checkout. */
export function dataFolder(set: DataSet, env: NodeJS.ProcessEnv = process.env): DataFolder {
  const path = join(resolve(CHECKOUT, env["SEATRIAL_TEST_DATA"] || "../shared/data"), set);
  return { path: path + sep, missing: existsSync(path) ? null : `${NO_DATA} ${path} (set SEATRIAL_TEST_DATA)` };
}
