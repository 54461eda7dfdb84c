import { expect, test } from "vitest";
import { readCsv } from "./csv.ts";
import { isHistoryError } from "./events.ts";
import { TimestampReader } from "./timestamps.ts";

const HEADER = "client,op,value,start,end\n";

/** The line and value of each call, and the line and message of each error. */
function read(text: string): readonly string[] {
  return [...readCsv(text)].flatMap((event) => {
    if (isHistoryError(event)) return [`${event.line}: ${event.message}`];
    const { line, type, value } = event;
    return type === "invoke" ? [`${line}: ${value?.kind === "string" ? value.value : value?.kind}`] : [];
  });
}

test.each(["\n", "\r\n"])("a line break in quotes is part of the value, and counts as a line: %j", (end) => {
  const text = `\n${HEADER}1,write,"a\n\nb",1,2\n \n2,write, " c " ,3,4\n3,write\n`.replaceAll("\n", end);
  expect(read(text)).toEqual(["3: a\n\nb", "7:  c ", "8: expected 5 fields, as in the first line, not 2"]);
});

test("a quotation mark within a field without quotes is text", () => {
  expect(read(`${HEADER}1,write,5" disk,1,2`)).toEqual(['2: 5" disk']);
});

test.each(['"b,3,4\n3,write,c,5,6\n', '"b" c,3,4\n3,write,c,5,6\n'])("wrong quotes are named by line: %j", (rest) => {
  expect(read(`${HEADER}1,write,a,1,2\n2,write,${rest}`)).toEqual([
    "2: a",
    "3: expected a quotation mark at the end of a quoted field",
  ]);
});

test("with tabs, empty fields count in the middle of a line, and not at its end", () => {
  const text = 'client\top\tvalue\tstart\tend\t\n1\twrite\t\t1\t2\t\t\n2\twrite\t"a"\t3\n3\twrite\t"b"\t\t4\t5';
  expect(read(text)).toEqual(["2: nil", "3: a", "4: expected 5 fields, as in the first line, not 6"]);
});

test("a long file may have line breaks in quotes anywhere", () => {
  const value = "x\n".repeat(499);
  const rows = Array.from({ length: 200 }, (_, i) => `1,write,"${value}",${2 * i},${2 * i + 1}\n`);
  expect(read(HEADER + rows.join(""))).toEqual(rows.map((_, i) => `${2 + 500 * i}: ${value}`));
});

test("a time may be in scientific notation, and keeps all its digits", () => {
  expect(read(`${HEADER}1,write,a,1.0605E+03,1.07e3`)).toEqual(["2: a"]);
  const timesOf = (...texts: readonly string[]) => {
    const clock = new TimestampReader();
    return texts.map((text) => clock.at(text));
  };
  expect(timesOf("1000", "1.0605E+03", "5E-01", "1E")).toEqual([0, 60.5, -999.5, null]);
  expect(timesOf("1.7E+18", "1.700000000000000001E+18", "1700000000000000002.0")).toEqual([0, 1, 2]);
});
