import { expect, test } from "vitest";
import { PROBES_GLOBAL, type Probe, withProbes } from "./probes.ts";

test.each([
  ["return list.some((x) => x === 1)", [1, 1], [1, 2]],
  ["return list?.every((x) => x === 1)", [2, 3], [2, 1]],
  ["return list.find((x) => x === 1)", [1], [1, 2]],
  ["for (const x of list) if (x === 1) return x", [1, 2], [2, 1]],
  ["for (const x of list) if (x === 1) break", [2, 3], [2, 1]],
  ["return list.toSorted()", [1, 1], [9, 10]],
  ["return list.toSorted((a, b) => a - b)", [1, 1], [10, 9]],
  ["return Math.min(1, ...list)", [1], [0]],
  ["return (list[0] + 1) < (list[1])", [1, 1], [1, 2]],
  ["return list[0] >= 1n", [2], [1]],
])("`%s` is exercised not by %j but by %j, and keeps its results", (code, weak, strong) => {
  const probes: Probe[] = [];
  const source = `(list) => { ${code} }`;
  const [plain, probed] = [source, withProbes("a.ts", source, probes)].map((text) =>
    new Function(PROBES_GLOBAL, `return ${text}`)(probes),
  );
  for (const list of [weak, strong]) {
    expect(probed(list)).toEqual(plain(list));
    expect(probes).toMatchObject([{ isReached: true, isExercised: list === strong }]);
  }
});

test("a loop that only an inner loop or function leaves has no probe", () => {
  const source = "for (const x of list) { while (x) break; call(() => { return x; }); }";
  expect(withProbes("a.ts", source, [])).toBe(source);
});
