/**
 * String functions, which count in code points (cel-go common/stdlib, ext/strings.go version 2; apiserver
 * cel/library/regex.go).
 */
import type { RE2JS } from "re2js";
import { compileRe2 } from "../../re2.ts";
import { type Cost, exactly, type Overload, overload, reading, type Size, scaled } from "../language/functions.ts";
import { Issue } from "../language/syntax.ts";
import { checkSize, fail, type List, shown, sizeOf } from "../language/values.ts";
import { bySizes, COPYING, matchingCost, ofOverload, productOf, sumOf } from "./costs.ts";
import { SEARCHING } from "./lists.ts";

const outOfRange = (index: bigint): never => fail(`index out of range: ${index}`);

function substring(text: string, start: bigint, end?: bigint): string {
  const characters = [...text];
  if (end !== undefined && start > end) fail(`invalid substring range. start: ${start}, end: ${end}`);
  for (const index of [start, end ?? 0n]) if (index < 0n || index > characters.length) outOfRange(index);
  return characters.slice(Number(start), Number(end ?? characters.length)).join("");
}

function search(direction: "indexOf" | "lastIndexOf") {
  return (text: string, wanted: string, from?: bigint): bigint => {
    if (wanted === "") return from ?? BigInt(direction === "indexOf" ? 0 : sizeOf(text));
    if (from !== undefined && from < 0n) return outOfRange(from);
    if (from !== undefined && from >= sizeOf(text)) return -1n;
    const at = text[direction](wanted, from === undefined ? undefined : substring(text, 0n, from).length);
    return BigInt(at < 0 ? -1 : sizeOf(text.slice(0, at)));
  };
}

/**
 * Splits a string into at most `most` parts, the last of which holds the remainder. A negative `most` means no limit
 * (Go's strings.SplitN).
 */
function split(text: string, separator: string, most = -1n): string[] {
  const parts = separator === "" ? [...text] : text.split(separator);
  if (most === 0n) return [];
  if (most < 0n || most >= parts.length) return parts;
  const kept = Number(most) - 1;
  return [...parts.slice(0, kept), parts.slice(kept).join(separator)];
}

function replace(text: string, old: string, replacement: string, most = -1n): string {
  const parts = old === "" ? ["", ...text, ""] : text.split(old);
  const count = most < 0n ? parts.length - 1 : Math.min(parts.length - 1, Number(most));
  checkSize(text.length + count * (replacement.length - old.length));
  return parts.reduce((all, part, i) => all + (most < 0n || i <= most ? replacement : old) + part);
}

function join(list: List, separator = ""): string {
  const parts = list.map((part) => (typeof part === "string" ? part : fail(`join: invalid input: ${shown(part)}`)));
  checkSize(parts.reduce((size, part) => size + part.length + separator.length, 0));
  return parts.join(separator);
}

const ESCAPES: ReadonlyMap<string, string> = new Map(
  [...'\x07\b\f\n\r\t\v\\"'].map((character, i) => [character, `\\${'abfnrtv\\"'[i]}`]),
);

export function quote(text: string): string {
  return `"${[...text].map((character) => ESCAPES.get(character) ?? character).join("")}"`;
}

function trim(text: string): string {
  const isKept = (character: string) => !/\p{White_Space}/u.test(character);
  const characters = [...text];
  return characters.slice(characters.findIndex(isKept), characters.findLastIndex(isKept) + 1).join("");
}

function patternOf(pattern: string, prefix: string): RE2JS {
  const compiled = compileRe2(pattern);
  return typeof compiled === "string" ? fail(prefix + compiled) : compiled;
}

/**
 * Returns up to `most` matches of a regular expression, or all if `most` is negative. As in Go, an empty match directly
 * after another match does not count.
 */
function findAll(text: string, pattern: string, most = -1n): string[] {
  const matcher = patternOf(pattern, "Illegal regex: ").matcher(text);
  const found: string[] = [];
  for (let end = -1; (most < 0n || found.length < most) && matcher.find(); end = matcher.end())
    if (matcher.end() !== end) found.push(matcher.group() ?? "");
  return found;
}

/** Returns a compile-time check that the argument at `position`, if it is a literal, is a valid regular expression. */
function literalPattern(position: number): Overload["check"] {
  return ({ name, args }) => {
    const argument = args[position]!;
    const isBroken = argument.kind === "literal" && typeof compileRe2(argument.value as string) === "string";
    return isBroken ? new Issue(argument.at, `invalid ${name} argument`) : null;
  };
}

const rewriting = (size: number) => scaled(size, 0.2);

function replacedSize(text: Size, old: Size, replacement: Size): Size {
  const bound = (size: number, oldSize: number, newSize: number, isKept: boolean) => {
    if (oldSize === 0) return (size + 1) * newSize + size;
    return isKept ? size : Math.ceil(size / oldSize) * newSize;
  };
  return {
    min: bound(text.min, old.max, replacement.min, old.max <= replacement.min),
    max: bound(text.max, old.min, replacement.max, replacement.max <= old.min),
  };
}

const SPLITTING: Cost = {
  estimate([text, , limit]) {
    const most = limit?.expr.kind === "literal" ? Number(BigInt.asUintN(64, limit.expr.value as bigint)) : null;
    return { cost: rewriting(text!.size.max), size: { min: 0, max: most ?? text!.size.max } };
  },
  actual: ([text]) => rewriting(sizeOf(text!)),
};

const JOINING: Cost = {
  estimate([list, separator]) {
    const { size: count, elementSize, type } = list!;
    const gaps = { min: Math.max(0, count.min - 1), max: Math.max(0, count.max - 1) };
    const parts = type.params.length === 0 ? exactly(0) : productOf(count, elementSize);
    const size = sumOf(parts, productOf(separator?.size ?? exactly(0), gaps));
    return { cost: reading(size.max), size };
  },
  actual: (_, result) => rewriting(sizeOf(result)),
};

/**
 * The cost of `startsWith` and `endsWith`. cel-go bases the estimate on the size of the prefix or suffix, but the
 * actual cost on the size of the whole string.
 */
const AFFIX = ofOverload({ ...bySizes((_, affix) => reading(affix)), actual: ([text]) => reading(sizeOf(text!)) });

/**
 * A compile-time check that fails if the pattern of `find` is an invalid literal, because cel-go compiles a literal
 * pattern together with the program.
 */
const compilesEarly: Overload["check"] = ({ args: [, pattern] }) => {
  if (pattern?.kind === "literal") patternOf(pattern.value as string, "");
  return null;
};

export function strings(): Overload[] {
  const matches = (text: string, pattern: string) => patternOf(pattern, "").test(text);
  const finding = bySizes(matchingCost, ({ max }) => ({ min: 0, max }));
  const find = (text: string, pattern: string) => findAll(text, pattern, 1n)[0] ?? "";
  const replacing = bySizes(rewriting, replacedSize);
  const containing = ofOverload(bySizes((text, part) => reading(text) * reading(part)));
  const quoting = ofOverload(bySizes(reading, ({ min, max }) => ({ min: min + 2, max: max * 2 + 2 })));
  const lower = (text: string) => text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
  const upper = (text: string) => text.replace(/[a-z]+/g, (letters) => letters.toUpperCase());
  return [
    overload("string.contains(string): bool", (text: string, part: string) => text.includes(part), containing),
    overload("string.startsWith(string): bool", (text: string, part: string) => text.startsWith(part), AFFIX),
    overload("string.endsWith(string): bool", (text: string, part: string) => text.endsWith(part), AFFIX),
    // cel-go checks the first argument of both forms, and has a cost only for the member function.
    overload("matches(string, string): bool", matches, undefined, literalPattern(0)),
    overload("string.matches(string): bool", matches, bySizes(matchingCost), literalPattern(1)),
    overload("string.find(string): string", find, finding, compilesEarly),
    overload("string.findAll(string): list(string)", findAll, finding, compilesEarly),
    overload("string.findAll(string, int): list(string)", findAll, finding, compilesEarly),
    overload("string.charAt(int): string", (text: string, at: bigint) => [...substring(text, at)][0] ?? ""),
    ...(["indexOf", "lastIndexOf"] as const).flatMap((name) => [
      overload(`string.${name}(string): int`, search(name), SEARCHING),
      overload(`string.${name}(string, int): int`, search(name), SEARCHING),
    ]),
    overload("string.lowerAscii(): string", lower, COPYING),
    overload("string.upperAscii(): string", upper, COPYING),
    overload("string.replace(string, string): string", replace, replacing),
    overload("string.replace(string, string, int): string", replace, replacing),
    overload("string.split(string): list(string)", split, SPLITTING),
    overload("string.split(string, int): list(string)", split, SPLITTING),
    overload("string.substring(int): string", substring, COPYING),
    overload("string.substring(int, int): string", substring, COPYING),
    overload("string.trim(): string", trim, COPYING),
    overload("'strings.quote'(string): string", quote, quoting),
    overload("list(string).join(): string", join, JOINING),
    overload("list(string).join(string): string", join, JOINING),
  ];
}
