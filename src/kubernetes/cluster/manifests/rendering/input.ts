import { checkInputSize, HEAP_PER_BYTE, readInput } from "../../../../os/input-size.ts";

/** The heap that a parsed key or value needs, together with its position. */
const HEAP_PER_VALUE = 250;

/**
 * Refuses manifests that do not fit into the heap. Their values are counted, because large manifests consist mostly of
 * long texts, which need little heap.
 *
 * @throws RangeError
 */
export function checkManifestSize(name: string, texts: readonly string[]): void {
  const separator = /[,:[{]|[-?]\s/g;
  let bytes = 0;
  let values = 0;
  for (const text of texts) {
    bytes += text.length;
    while (separator.test(text)) values++;
  }
  const heapPerByte = HEAP_PER_BYTE.text + (HEAP_PER_VALUE * values) / Math.max(1, bytes);
  checkInputSize(name, bytes, { content: "such manifests", heapPerByte });
}

/** Reads a text for `parseDocuments`. Throws Error if it is too large, or cannot be read. */
export function readManifestText(file: string | number, name = String(file)): string {
  const text = readInput(file, undefined, name);
  checkManifestSize(name, [text]);
  return text;
}
