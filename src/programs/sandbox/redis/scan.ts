// `SCAN`, `HSCAN`, `SSCAN` and `ZSCAN`. Redis promises only that a full iteration returns every item that is present
// throughout. A batch may be empty, have any size, and repeat an item ("Scan guarantees" in the manual of `SCAN`).
import { createNamedRandom } from "../node/realm/random.ts";
import { type CommandCall, matchesGlob, parseInteger, parseOptions, SYNTAX_ERROR } from "./call.ts";
import { ErrorReply } from "./reply.ts";

const DEFAULT_COUNT = "10";
const REPEAT_CHANCE = 1 / 4;

/** An item keeps its position while others come and go. No position is 0, which starts and ends an iteration. */
const positionOf = (name: string) => 1 + Math.floor(createNamedRandom(0, name)() * 2 ** 32);

/**
 * Returns the next cursor, and the names of one batch that match the pattern.
 *
 * @param given the cursor and the options
 * @param more the command's own options, for `parseOptions`
 */
export function scan(
  { random, hasPartialScans }: CommandCall,
  names: readonly string[],
  [cursor = "", ...rest]: readonly string[],
  more = {},
): readonly [cursor: string, names: readonly string[]] {
  if (!/^\d+$/.test(cursor)) throw new ErrorReply("ERR invalid cursor");
  const options = parseOptions(rest, { MATCH: 1, COUNT: 1, ...more });
  const count = parseInteger(options.get("COUNT")?.[0] ?? DEFAULT_COUNT);
  if (count < 1) throw new ErrorReply(SYNTAX_ERROR);
  const matches = matchesGlob(options.get("MATCH")?.[0] ?? "*");
  if (!hasPartialScans) return ["0", cursor === "0" ? names.filter(matches) : []];
  const all = names.map((name) => ({ name, position: positionOf(name) })).sort((a, b) => a.position - b.position);
  const start = all.filter(({ position }) => position < Number(cursor)).length;
  const size = Math.floor(random() * (Math.min(count, all.length) + 2));
  const isRepeated = start > 0 && random() < REPEAT_CHANCE;
  const batch = all.slice(isRepeated ? start - 1 : start, start + size).map(({ name }) => name);
  return [String(all[start + size]?.position ?? 0), batch.filter(matches)];
}
