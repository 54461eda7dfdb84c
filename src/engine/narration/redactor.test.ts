import { expect, test } from "vitest";
import { bytesOf, Redactor } from "./redactor.ts";

function knowing(...values: readonly string[]): Redactor {
  const redactor = new Redactor();
  for (const value of values) redactor.add(bytesOf(value));
  return redactor;
}

const VALUE = 'pä55 "word"/\nsecond-line';

test.each([
  ["as it is", VALUE],
  ["as bytes", bytesOf(VALUE)],
  ["in JSON", JSON.stringify(VALUE).slice(1, -1)],
  ["in base64", Buffer.from(VALUE).toString("base64")],
  ["in hex", Buffer.from(VALUE).toString("hex")],
  ["in a URL", encodeURIComponent(VALUE)],
  ["one line of it", "second-line"],
])("hides a value %s", (_, spelling) => {
  expect(knowing(VALUE).text(`<${spelling}>`)).toBe("<***>");
});

test.each(["", "a", "ab"])("hides a value in a longer text in base64, after %j", (before) => {
  const hidden = knowing("correct-horse").text(btoa(`${before}correct-horse!`));
  expect(hidden).toMatch(/^.{0,3}\*\*\*.{0,6}$/);
});

test("hides a value that is cut off, and values that overlap", () => {
  expect(knowing("correct-horse").text("is correct-h… and correct-hat")).toBe("is ***… and correct-hat");
  expect(knowing("correct-horse").text("is …ct-horse!")).toBe("is …***!");
  expect(knowing("abcdefgh", "efghijkl").text("<abcdefghijkl>")).toBe("<***>");
});

test("hides a short value only between quotation marks", () => {
  expect(knowing("1", "abc").text('m1 has {"a":"abc","b":"YWJj","c":\\"1\\"} in term 1')).toBe(
    'm1 has {"a":"***","b":"***","c":\\"***\\"} in term 1',
  );
});

test("hides values in texts and keys of data", () => {
  expect(knowing("hunter2").data({ users: { hunter2: ["is hunter2", 2] } })).toEqual({
    users: { "***": ["is ***", 2] },
  });
});
