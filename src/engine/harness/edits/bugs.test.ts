import { describe, expect, test } from "vitest";
import { applyEdits, type Edit, EditError, mergeScenarioPart } from "./bugs.ts";

const SOURCE = `export function vote(term: number) {
  if (term < 1) {
    return false;
  }

  return true;
}
`;

function edited(...edits: readonly Omit<Edit, "file">[]): string {
  const [first, ...rest] = edits.map((edit) => ({ file: "vote.ts", ...edit }));
  return applyEdits({ name: "bug T1", edits: [first!, ...rest] }, "vote.ts", SOURCE);
}

describe("the edits of a seeded bug", () => {
  test("replace whole lines, whose indentation may be left out", () => {
    const find = "if (term < 1) {\n  return false;\n}\n";
    expect(edited({ find, replace: "if (term < 1) {\n  return true;\n}\n" })).toBe(
      SOURCE.replace("return false", "return true"),
    );
  });

  test("replace whole lines with their indentation", () => {
    expect(edited({ find: "    return false;\n", replace: "    return true;\n" })).toBe(
      SOURCE.replace("return false", "return true"),
    );
  });

  test("replace a part of a line", () => {
    expect(edited({ find: "term < 1", replace: "term < 2" })).toBe(SOURCE.replace("term < 1", "term < 2"));
  });

  test.each([
    { find: "return false;\n", replace: "term++;\nreturn true;\n" },
    { find: "1) {\n    return fa", replace: "2) {\n    return !fa" },
  ])("apply alike to a source with CRLF: %j", (edit) => {
    const patch = { name: "bug T1", edits: [{ file: "vote.ts", ...edit }] };
    expect(applyEdits(patch, "vote.ts", SOURCE.replaceAll("\n", "\r\n"))).toBe(edited(edit).replaceAll("\n", "\r\n"));
  });

  test("remove lines if the replacement is empty", () => {
    expect(edited({ find: "return true;\n", replace: "" })).toBe(SOURCE.replace("  return true;\n", ""));
  });

  test("match blank lines whatever white space they have", () => {
    expect(edited({ find: "}\n\nreturn true;\n", replace: "}\nreturn false;\n" })).toBe(
      SOURCE.replace("\n\n  return true;", "\n  return false;"),
    );
  });

  test("apply one after the other", () => {
    expect(edited({ find: "term < 1", replace: "term < 2" }, { find: "term < 2", replace: "term < 3" })).toContain(
      "term < 3",
    );
  });

  test("of other files do not apply", () => {
    const bug = { name: "bug T1", edits: [{ file: "other.ts", find: "x", replace: "y" }] as const };
    expect(applyEdits(bug, "vote.ts", SOURCE)).toBe(SOURCE);
  });

  test("must find their text", () => {
    expect(() => edited({ find: "return maybe;\n", replace: "" })).toThrow(EditError);
    expect(() => edited({ find: "return maybe;\n", replace: "" })).toThrow("found it nowhere:\nreturn maybe;");
  });

  test("must find their text only once", () => {
    expect(() => edited({ find: "return", replace: "" })).toThrow("exactly once in vote.ts, found it 2 times");
  });
});

describe("an edit of reformatted code", () => {
  const apply = (source: string, find: string, replace: string) =>
    applyEdits({ name: "bug T1", edits: [{ file: "a.ts", find, replace }] }, "a.ts", source);

  test.each([
    ["f(\n  a,\n  b,\n);", "f(a, b);", "g(a);", "g(a);"],
    ["f(a, b); h();", "a,\nb,\n", "b, // swapped\na, // too\n", "f(b, \na, ); h();"],
    ["return (\n  a &&\n  b\n);", "return a && b;", "return a;", "return a;"],
    ["f(x => 'a')\ng()", 'f((x) => "a");', "f();", "f();\ng()"],
    ["a();\n// Why.\nb();", "a();\nb();\n", "b();\n", "b();"],
    ["a();\r\nb();\r\n", "a();\nb();\n", "b();\n", "b();\r\n"],
  ])("applies to %j", (source, find, replace, result) => {
    expect(apply(source, find, replace)).toBe(result);
  });

  test.each([
    ["return a\n  + 1;", "return a;"],
    ["f(a > 1)", "f(a,"],
    ['f("a  b")', 'f("a b")'],
    ["return (a || b) && c;", "return a || b && c;"],
    ["return (\n  a &&\n  b\n);", "return a &&"],
    ["// f( a );", "f(a);"],
    ["// Second.\nf( a );", "// First.\nf(a);"],
    ["f( a ); f(a );", "f(a);"],
  ])("does not take %j for %j", (source, find) => {
    expect(() => apply(source, find, "")).toThrow(EditError);
  });
});

describe("merging a part into a scenario", () => {
  test("merges objects and replaces everything else", () => {
    const scenario = { system: { voters: 3, config: { preVote: true } }, faults: [{ kind: "crash" }] };
    expect(mergeScenarioPart(scenario, { system: { config: { preVote: false } }, faults: [] })).toEqual({
      system: { voters: 3, config: { preVote: false } },
      faults: [],
    });
  });

  test("replaces an object of another kind as a whole", () => {
    expect(mergeScenarioPart({ schedule: { kind: "pct", depth: 3 } }, { schedule: { kind: "timed" } })).toEqual({
      schedule: { kind: "timed" },
    });
    expect(mergeScenarioPart({ schedule: { kind: "pct", depth: 3 } }, { schedule: { depth: 4 } })).toEqual({
      schedule: { kind: "pct", depth: 4 },
    });
  });

  test("changes neither argument", () => {
    const scenario = Object.freeze({ system: Object.freeze({ voters: 3 }) });
    expect(mergeScenarioPart(scenario, Object.freeze({ system: Object.freeze({ spares: 1 }) }))).toEqual({
      system: { voters: 3, spares: 1 },
    });
  });
});
