import { expect, test } from "vitest";
import { missingOutput, updateQuote } from "./quotes.ts";
import { applyDiff, commandsOf } from "./shell-blocks.ts";

test("a console block has commands with their status and output", () => {
  const text = "$ cat > a <<EOF\n$ b\nEOF\n$ c && d    # exit status 3\nresult\n";
  expect(commandsOf({ language: "console", text })).toEqual([
    { text: "cat > a <<EOF\n$ b\nEOF", status: 0, output: "\n" },
    { text: "c", status: 0, output: "" },
    { text: "d", status: 3, output: "\nresult\n" },
  ]);
});

test("a command counts even if its block has no language", () => {
  expect(commandsOf({ language: "", text: "npx a \\\n  b\n" }).map(({ text }) => text)).toEqual(["npx a \\\n  b"]);
  expect(commandsOf({ language: "yaml", text: "a: b\n" })).toEqual([]);
});

test("shown output must appear in order", () => {
  expect(missingOutput("a  b …\nd", "a\nb c d")).toBeUndefined();
  expect(missingOutput("d\na", "a b c d")).toBe("a");
});

test("an update keeps the lines that fit, replaces a changed one, and leaves one without a successor to fail", () => {
  const output = "3 runs in 0.4 s\nfirst line\nVerdict: HOLDS in all 3 runs\n";
  expect(updateQuote("first …\nVerdict: HOLDS for 3 runs\n", output)).toBe("first …\nVerdict: HOLDS in all 3 runs\n");
  expect(updateQuote("2 runs in … s\n", output)).toBe("3 runs in …\n");
  expect(updateQuote("something else\nfirst line", output)).toBe("something else\nfirst line");
});

test("a diff changes the one place that it fits", () => {
  const diff = { language: "diff", text: "# a.txt\n b\n-c\n+d\n" };
  expect(applyDiff(diff, "a\nb\nc\nc\n")).toBe("a\nb\nd\nc\n");
  expect(() => applyDiff(diff, "a\nb\ncc\n")).toThrow("fits 0 places");
  expect(() => applyDiff(diff, "a\nb\nc\na\nb\nc\n")).toThrow("fits 2 places");
});
