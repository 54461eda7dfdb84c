import { formatDouble } from "../programs/sandbox/redis/reply.ts";

/**
 * Formats a number in decimal notation, without an exponent, and rounded to hide the inexact digits of binary floating
 * point.
 */
export function formatDecimal(value: number): string {
  const text = formatDouble(value);
  return text.includes("e") ? value.toFixed(17).replace(/\.?0+$/, "") : String(Number(value.toPrecision(17)));
}
