import { formatDouble } from "../programs/sandbox/redis/reply.ts";

/** Without an exponent, and without the digits in which binary numbers are not exact. */
export function formatDecimal(value: number): string {
  const text = formatDouble(value);
  return text.includes("e") ? value.toFixed(17).replace(/\.?0+$/, "") : String(Number(value.toPrecision(17)));
}
