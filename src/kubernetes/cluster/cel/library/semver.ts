/** Semantic versions (apiserver cel/library/semverlib.go; semver.org). */
import { type Overload, overload } from "../language/functions.ts";
import { compare, fail, Opaque } from "../language/values.ts";
import { PARSING } from "./costs.ts";

interface Version {
  readonly numbers: readonly bigint[];
  readonly prerelease: readonly (bigint | string)[];
}

const TYPE = "kubernetes.Semver";
const NUMBER = /^(?:0|[1-9]\d*)$/;

/**
 * Normalizes a semantic version: drops a leading `v` and leading zeros, and fills in a missing minor or patch number
 * with 0.
 */
function normalized(text: string): string {
  const [, major, minor, patch] = /^v?([^.]*)(?:\.([^.]*)(?:\.(.*))?)?$/s.exec(text)!;
  return [major!, minor ?? "0", patch ?? "0"].map((part) => part.replace(/^0+(?=\d)/, "")).join(".");
}

/** Parses a semantic version. Returns an error message if the text is not valid. */
function parseVersion(written: string, normalizes = false): Opaque<Version> | string {
  const text = normalizes ? normalized(written) : written;
  if (text === "") return "Version string empty";
  const match = /^([^.]*)\.([^.]*)\.([^+-]*)(?:-([^+]*))?(?:\+(.*))?$/s.exec(text);
  if (match === null) return "No Major.Minor.Patch elements found";
  const numbers = match.slice(1, 4);
  const prerelease = match[4]?.split(".") ?? [];
  const build = match[5]?.split(".") ?? [];
  const isNumeric = (part: string) => /^\d+$/.test(part);
  const wrong =
    [...numbers, ...prerelease.filter(isNumeric)].find((part) => !NUMBER.test(part) || BigInt(part) >= 2n ** 64n) ??
    [...prerelease, ...build].find((part) => !/^[\da-zA-Z-]+$/.test(part));
  if (wrong !== undefined) return `Invalid part ${JSON.stringify(wrong)} in version ${JSON.stringify(written)}`;
  const version = {
    numbers: numbers.map(BigInt),
    prerelease: prerelease.map((part) => (isNumeric(part) ? BigInt(part) : part)),
  };
  // Build metadata does not count in comparisons.
  return new Opaque(TYPE, version, text.split("+")[0]!);
}

function compareParts(one: Version["prerelease"], other: Version["prerelease"]): number {
  for (const [i, part] of one.entries()) {
    const theirs = other[i];
    if (theirs === undefined) return 1;
    if (typeof part !== typeof theirs) return typeof part === "bigint" ? -1 : 1;
    if (part !== theirs) return compare(part, theirs);
  }
  return one.length < other.length ? -1 : 0;
}

function compareVersions(one: Version, other: Version): number {
  // A release follows its prereleases.
  const isFinal = one.prerelease.length === 0;
  const isOtherFinal = other.prerelease.length === 0;
  return (
    compareParts(one.numbers, other.numbers) ||
    compare(isFinal, isOtherFinal) ||
    compareParts(one.prerelease, other.prerelease)
  );
}

/** Declares the member functions `isLessThan`, `isGreaterThan` and `compareTo` for a type, given its order. */
export function comparisons<T>(type: string, order: (one: T, other: T) => number): Overload[] {
  const of = (one: Opaque<T>, other: Opaque<T>) => order(one.content, other.content);
  return [
    overload(`${type}.isLessThan(${type}): bool`, (one: Opaque<T>, other: Opaque<T>) => of(one, other) < 0),
    overload(`${type}.isGreaterThan(${type}): bool`, (one: Opaque<T>, other: Opaque<T>) => of(one, other) > 0),
    overload(`${type}.compareTo(${type}): int`, (one: Opaque<T>, other: Opaque<T>) => BigInt(of(one, other))),
  ];
}

export function semvers(): Overload[] {
  const semver = (text: string, normalizes?: boolean) => {
    const version = parseVersion(text, normalizes);
    return typeof version === "string" ? fail(version) : version;
  };
  const isSemver = (text: string, normalizes?: boolean) => typeof parseVersion(text, normalizes) !== "string";
  return [
    ...["string", "string, bool"].flatMap((params) => [
      overload(`semver(${params}): ${TYPE}`, semver, PARSING),
      overload(`isSemver(${params}): bool`, isSemver, PARSING),
    ]),
    ...["major", "minor", "patch"].map((name, i) =>
      overload(`${TYPE}.${name}(): int`, ({ content }: Opaque<Version>) => BigInt.asIntN(64, content.numbers[i]!)),
    ),
    ...comparisons(TYPE, compareVersions),
  ];
}
