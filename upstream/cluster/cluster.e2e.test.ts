import { describe, expect, test } from "vitest";
import { apart, compared } from "./compare.ts";
import { PAIRS } from "./pairs.ts";

describe("check shows what a real control plane shows, within seconds", () => {
  test.each(Object.entries(PAIRS))("%s", (name, pair) => {
    const late = [...apart(compared(name, pair))].filter(([, seconds]) => seconds > pair.within);
    expect(Object.fromEntries(late)).toEqual({});
  });

  // Pairs begin just after a heartbeat. The controller looks every 5 s, so that seconds apart alone would not show a pass too many.
  test.each(["node-lost-one-replica", "node-lost-three-kinds", "node-restarted"])(
    "%s: marked after 50 to 55 s",
    (name) => {
      const { real, model } = compared(name, PAIRS[name]!);
      for (const timeline of [real, model]) {
        const [, [markedAt] = [0]] = timeline.get("affected nodes: ready")!;
        expect(markedAt).toBeGreaterThanOrEqual(50);
        expect(markedAt).toBeLessThan(55.5);
      }
    },
  );
});
