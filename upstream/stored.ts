import { readFileSync } from "node:fs";
import { readTranscript, type Transcript } from "./transcript.ts";

const fileText = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8");

export function storedTranscript(name: string): Transcript {
  return readTranscript(fileText(`transcripts/${name}.jsonl`));
}

/** What the real software did; the first line is about the command and the versions. */
export function resultsOf<T>(name: string): readonly T[] {
  const [, ...lines] = fileText(`results/${name}.jsonl`).trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line) as T);
}
