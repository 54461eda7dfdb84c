import { describe, expect, test } from "vitest";
import { formatMicros, joinNames, printable, quoteValue, truncate, withArticle } from "./text.ts";

describe("text for a terminal", () => {
  test.each([
    ["a\u001b[31mred\u001b[0m", "a\\u001b[31mred\\u001b[0m"],
    ["two\nlines\tand a tab", "two\\nlines\\tand a tab"],
    ["\u009b2J", "\\u009b2J"],
    ["abc\u202edcba", "abc\\u202edcba"],
    ["Grüße → 世界 🙂", "Grüße → 世界 🙂"],
  ])("%j becomes %j", (text, expected) => {
    expect(printable(text)).toBe(expected);
  });

  test("is never cut inside a character", () => {
    expect(truncate("abcdef", 6)).toBe("abcdef");
    expect(truncate("abcdefg", 6)).toBe("abcde…");
    expect(truncate("abcd🙂g", 6)).toBe("abcd…");
    expect(quoteValue({ key: "a long value" }, 12)).toBe('{"key":"a l…');
    expect(quoteValue(undefined)).toBe("nothing");
  });

  test("lists a few names, and counts the rest", () => {
    expect(joinNames([])).toBe("nobody");
    expect(joinNames(["a"])).toBe("a");
    expect(joinNames(["a", "b", "c"])).toBe("a, b and c");
    expect(joinNames(["a", "b", "c", "d"], 2)).toBe("a, b and 2 more");
  });

  test.each([
    [0, "0 µs"],
    [999, "999 µs"],
    [80_000, "80 ms"],
    [1_500_000, "1.5 s"],
    [300_000_000, "5 min"],
  ])("%d us is %s", (us, text) => {
    expect(formatMicros(us)).toBe(text);
  });
});

test("the article suits the noun", () => {
  expect(["Pod", "EndpointSlice", "User"].map(withArticle)).toEqual(["a Pod", "an EndpointSlice", "a User"]);
});
