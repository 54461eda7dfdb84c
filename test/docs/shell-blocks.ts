/** Extracts the commands and files from the code blocks of a page. docs/internals/testing.md describes the conventions. */
import type { CodeBlock } from "./markdown.ts";

export interface ShellCommand {
  /** As typed, without the prompt and the comment. Includes a here-document. */
  readonly text: string;
  readonly status: number;
  /** The output that the page shows below it. */
  readonly output: string;
}

const SHELLS = ["sh", "bash", "shell", "console"];

/** The commands of a shell block, or of any other block whose first line is a prompt or a call of npm or npx. */
export function commandsOf({ language, text }: CodeBlock): ShellCommand[] {
  if (!SHELLS.includes(language) && !/^(\$|np[mx]) /.test(text)) return [];
  const prompt = text.startsWith("$ ") ? "\\$ " : "";
  const pattern = new RegExp(`^${prompt}(.*<<EOF\\n[\\s\\S]*?\\nEOF$|\\S(?:.*\\\\\\n)*.*)`, "gm");
  const found = [...text.matchAll(pattern)];
  return found.flatMap((match, i) => {
    const [, typed = "", comment = ""] = /^([\s\S]*?)(?:(?:^| +)# (.*))?$/.exec(match[1]!)!;
    const status = Number(/^exit status (\d+)/.exec(comment)?.[1] ?? 0);
    const output = text.slice(match.index + match[0].length, found[i + 1]?.index);
    // Each part of a chain is run, or skipped, by itself.
    const parts = typed === "" ? [] : typed.split(" && ");
    return parts.map((part, j) =>
      j === parts.length - 1 ? { text: part, status, output } : { text: part, status: 0, output: "" },
    );
  });
}

/** The name in the first line of a block, if that is a comment with only a file name. */
export function fileNameOf({ text }: CodeBlock): string | undefined {
  return /^(?:\/\/|#|--) ([\w./-]+\.\w+)\n/.exec(text)?.[1];
}

/** Applies a `diff` block, whose first line names the file. Throws unless its old lines are in `source` exactly once. */
export function applyDiff({ text }: CodeBlock, source: string): string {
  const [header, ...lines] = text.trimEnd().split("\n");
  const without = (sign: string) =>
    lines.flatMap((line) => (line.startsWith(sign) ? [] : [`\n${line.slice(1)}`])).join("");
  const parts = source.split(`${without("+")}\n`);
  if (parts.length !== 2) throw new Error(`the diff "${header}" fits ${parts.length - 1} places of its file`);
  return parts.join(`${without("-")}\n`);
}
