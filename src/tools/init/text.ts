// Pieces of the JavaScript that `init` writes.
import { printable } from "../../narration/text.ts";

export const quote = (text: string) => JSON.stringify(text);
export const comment = (text: string) => `// ${printable(text)}`;
export const indent = (lines: readonly string[]) => lines.map((line) => `  ${line}`);
