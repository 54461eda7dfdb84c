/** Loads a simulation that is a YAML file instead of a module. */

import { dirname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { SIMULATION_FORMAT } from "../../engine/formats/first-versions.ts";
import { readDocument, type SourceDocument } from "../files/document.ts";
import { UsageError } from "../files/usage-error.ts";
import { importOwn } from "./built-in.ts";
import { acceptProjectOf, preloadEntry } from "./hooks/typescript.mjs";

/** The file that `init` writes for a Go project, and that `run` takes if it gets no argument. */
export const DEFAULT_SIMULATION_FILE = "seatrial.yaml";

/** The runner knows no product, so it only names the module that reads the options. */
const SOURCE = "src/entries/simulation-file.ts";

/** A YAML file, with the means to find what it names. */
export interface SimulationFile {
  readonly document: SourceDocument;
  /** Resolves a path that is relative to the file. */
  pathOf(this: void, path: string): string;
  importModule(this: void, path: string): Promise<Readonly<Record<string, unknown>>>;
}

export function isSimulationFile(path: string): boolean {
  return /\.ya?ml$/i.test(path);
}

/**
 * Defines the simulation of a file, as a module would with `simulate`.
 *
 * @param query added to the URLs of modules, so that they are loaded with edits
 */
export async function defineSimulationOf(file: string, query: string): Promise<void> {
  const stored = readDocument(file);
  if (["suite", "apiVersion"].some((field) => Object.hasOwn(Object(stored.value), field)))
    throw new UsageError(`${file}: is no simulation; a scenario needs --scenario, and manifests need --manifests`);
  const document = stored.migrated(SIMULATION_FORMAT);
  const pathOf = (path: string) => resolve(dirname(file), path);
  const importModule = async (path: string) => {
    await acceptProjectOf(pathOf(path));
    return import(pathToFileURL(pathOf(path)).href + query);
  };
  await preloadEntry();
  const { simulateFile } = await importOwn(SOURCE, query);
  await simulateFile({ document, pathOf, importModule } satisfies SimulationFile);
}
