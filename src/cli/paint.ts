import process from "node:process";
import { styleText } from "node:util";
import { type Colors, NO_COLORS } from "../engine/reporters/text.ts";

/**
 * Returns the functions that colour output for a stream. They add colour only if the stream is a terminal and NO_COLOR
 * is not set.
 */
export function colorsFor(stream: { readonly isTTY?: boolean }): Colors {
  const { NO_COLOR: noColor = "", TERM: term } = process.env;
  if (stream.isTTY !== true || noColor !== "" || term === "dumb") return NO_COLORS;
  return {
    good: (text) => styleText(["green", "bold"], text),
    bad: (text) => styleText(["red", "bold"], text),
    doubtful: (text) => styleText("yellow", text),
    faint: (text) => styleText("dim", text),
  };
}
