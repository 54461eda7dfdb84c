/** Collects the licences of the libraries in a bundle. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Metafile } from "esbuild";
import { PROJECT_ROOT } from "../../src/os/own-files.ts";

export function licencesOf(metafile: Metafile): string {
  const packages = Object.keys(metafile.inputs).flatMap(
    (file) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? [],
  );
  return [...new Set(packages)].map((path) => licenceOf(join(PROJECT_ROOT, path))).join("\n\n");
}

function licenceOf(directory: string): string {
  const { name, version, license, author } = JSON.parse(readFileSync(join(directory, "package.json"), "utf8"));
  const files = readdirSync(directory).filter((file) => /^(licen[sc]e|notice)/i.test(file));
  const texts = files.map((file) => readFileSync(join(directory, file), "utf8").trim());
  const by = author === undefined ? "" : `, by ${author.name ?? author}`;
  return [`---- ${name} ${version} (${license}${by})`, ...texts].join("\n\n");
}
