/** Reads scenarios, failure files and results, and refuses those that are too large before they are parsed. */
import { statSync } from "node:fs";
import { jsonBytesMax, jsonIn, readText, SourceDocument, yamlBytesMax } from "./document.ts";
import { UsageError } from "./usage-error.ts";

const MIB = 2 ** 20;

const MORE_HEAP = "A larger heap raises the limit: NODE_OPTIONS=--max-old-space-size=MEGABYTES";

/** Reads a scenario or failure file. Throws UsageError if it is too large, or cannot be read or parsed. */
export function readScenarioDocument(file: string): SourceDocument {
  return readLimitedDocument(file, "a scenario");
}

/**
 * Reads a YAML or JSON file. Throws UsageError if it is too large for the heap, or cannot be read or parsed.
 *
 * @param content names the expected content in messages
 */
export function readLimitedDocument(file: string, content: string): SourceDocument {
  const refuse = (bytes: number, limit: number, format: string, advice: string): never => {
    const [size, most] = [Math.ceil((bytes / MIB) * 10) / 10, Math.floor((limit / MIB) * 10) / 10];
    throw new UsageError(`${file}: too large: it has ${size} MiB, and the limit for ${format} is ${most} MiB`, advice);
  };
  const bytes = sizeOf(file);
  if (bytes > jsonBytesMax()) refuse(bytes, jsonBytesMax(), `${content} with this heap`, MORE_HEAP);
  const text = readText(file);
  if (text.length <= yamlBytesMax()) return new SourceDocument(file, text);
  const json = jsonIn(text);
  if (json !== undefined) return new SourceDocument(file, text, json);
  const advice = `Shorten it, or write it as well-formed JSON, which may have ${Math.floor(jsonBytesMax() / MIB)} MiB. ${MORE_HEAP}`;
  return refuse(text.length, yamlBytesMax(), `${content} in YAML with this heap`, advice);
}

function sizeOf(file: string): number {
  try {
    return statSync(file).size;
  } catch {
    // Reading the file reports what is wrong with it.
    return 0;
  }
}
