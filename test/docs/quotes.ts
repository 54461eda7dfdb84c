/** Compares the output that a page quotes with the real output of its command, and updates the quote. */

/** The least share of common words with which a real line takes the place of a quoted one. */
const SIMILARITY_MIN = 0.3;

const compact = (text: string) => text.replace(/\s+/g, "");

/** The first part of `shown` that does not follow the earlier parts in `output`, ignoring white space. */
export function missingOutput(shown: string, output: string): string | undefined {
  let rest = compact(output);
  return shown.split(/…|\n/).find((part) => {
    const at = rest.indexOf(compact(part));
    rest = rest.slice(at + compact(part).length);
    return at < 0;
  });
}

/**
 * Replaces each quoted line that the output lacks by the most similar line that fits its place. A line without such a
 * successor stays, so that the test fails and its author chooses another one.
 */
export function updateQuote(shown: string, output: string): string {
  const lines = shown.split("\n");
  const real = output.split("\n").map((line) => maskTimes(line, "…").trimEnd());
  const fits = (quoted: readonly string[]) => missingOutput(quoted.join("\n"), output) === undefined;
  const updated: string[] = [];
  for (const line of lines) {
    const successors = real
      .filter((other) => similarityOf(line, other) >= SIMILARITY_MIN)
      .sort((a, b) => similarityOf(line, b) - similarityOf(line, a));
    const successor = [line, ...successors].find((other) => fits([...updated, other]));
    if (successor === undefined) return [...updated, ...lines.slice(updated.length)].join("\n");
    updated.push(successor);
  }
  return updated.join("\n");
}

/** Replaces the durations that depend on the machine. The times of a story are virtual, and stay. */
export function maskTimes(text: string, mask: string): string {
  return text.replace(/(?<=\b(?:runs?|files?|walks?|worlds?|search(?:es)?|events,) in )[\d.]+ (?:min \d+ )?s\b/g, mask);
}

function similarityOf(one: string, other: string): number {
  const [first, second] = [one, other].map((text) => new Set(text.match(/[\p{L}\p{N}✓✗]+/gu)));
  const common = [...first!].filter((word) => second!.has(word)).length;
  return (2 * common) / Math.max(1, first!.size + second!.size);
}
