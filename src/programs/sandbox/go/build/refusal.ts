import { printable, printableLines } from "../../../../engine/narration/text.ts";

const DETAIL_LINES_MAX = 20;

/**
 * The error for a Go program that cannot be built. The message gives the program, the reason, and the output of the go
 * command.
 */
export class BuildRefusal extends Error {
  constructor(program: string, reason: string, details = "") {
    const lines = details.trim() === "" ? [] : printableLines(details.trim().replaceAll("\t", "  ")).split("\n");
    const shown = lines.length > DETAIL_LINES_MAX ? [...lines.slice(0, DETAIL_LINES_MAX), "…"] : lines;
    super([printable(`${program}: ${reason}`), ...shown].join("\n  "));
  }
}
