import { readFileSync } from "node:fs";
import { parseValue } from "../../../src/kubernetes/cluster/manifests/documents.ts";

// biome-ignore lint/suspicious/noExplicitAny: objects of any kind, also wrong ones
export type Loose = any;

export const EXAMPLES = parseValue(readFileSync(new URL("examples.yaml", import.meta.url), "utf8")) as readonly Loose[];

/** The example with a name. Some kinds prescribe its form. */
export function named(example: Loose, word: string, number = 0): Loose {
  const object = JSON.parse(JSON.stringify(example).replace("NAME.", `${word}.`));
  const { spec } = object;
  const special: Readonly<Record<string, string>> = {
    CustomResourceDefinition: `${spec?.names?.plural}.${spec?.group}`,
    APIService: `${spec?.version}.${spec?.group}`,
    IPAddress: `10.201.${number >> 8}.${number & 255}`,
  };
  const name = special[object.kind] ?? word;
  return { ...object, metadata: { ...object.metadata, ...(object.kind.endsWith("Review") ? {} : { name }) } };
}
