/** Scalars as kubectl reads them: YAML 1.1 in the dialect of go-yaml v2 (resolve.go), then JSON (sigs.k8s.io/yaml). */

/** A scalar without quotes. Timestamps and sexagesimals such as `1:30` are strings. */
export type PlainScalar =
  | { readonly tag: "null"; readonly value: null }
  | { readonly tag: "bool"; readonly value: boolean }
  | { readonly tag: "int" | "float"; readonly value: number };

const spellings = (scalar: PlainScalar, words: string) => words.split(" ").map((word) => [word, scalar] as const);

const WORDS = new Map<string, PlainScalar>([
  ...spellings({ tag: "null", value: null }, " ~ null Null NULL"),
  ...spellings({ tag: "bool", value: true }, "y Y yes Yes YES true True TRUE on On ON"),
  ...spellings({ tag: "bool", value: false }, "n N no No NO false False FALSE off Off OFF"),
  ...spellings({ tag: "float", value: Number.NaN }, ".nan .NaN .NAN"),
  ...spellings({ tag: "float", value: Number.POSITIVE_INFINITY }, ".inf .Inf .INF +.inf +.Inf +.INF"),
  ...spellings({ tag: "float", value: Number.NEGATIVE_INFINITY }, "-.inf -.Inf -.INF"),
]);

const INTEGER = /^([-+]?)(0b[01]+|0o?[0-7]+|0x[\da-f]+|0|[1-9]\d*)$/i;
const FLOAT = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i;

/** Returns the type and value of an unquoted scalar. Returns undefined if the scalar is a string. */
export function resolveScalar(text: string): PlainScalar | undefined {
  if (!/^[-+.\d]/.test(text) || WORDS.has(text)) return WORDS.get(text);
  // Underscores may stand anywhere, but after a leading dot only between digits.
  const plain = text.startsWith(".") ? text.replace(/(?<=\d)_(?=\d)/g, "") : text.replaceAll("_", "");
  const [, sign, digits] = INTEGER.exec(plain.replace(/^0b([-+])(?=[01]+$)/, "$10b")) ?? [];
  if (digits !== undefined) {
    const size = BigInt(digits.replace(/^0(?=[0-7])/, "0o"));
    // An integer has 64 bits. A longer one is a float if it looks like one.
    if (size < (sign === "" ? 2n ** 64n : sign === "+" ? 2n ** 63n : 2n ** 63n + 1n))
      return { tag: "int", value: Number(sign === "-" ? -size : size) };
  }
  return FLOAT.test(plain) && Number.isFinite(Number(plain)) ? { tag: "float", value: Number(plain) } : undefined;
}

/**
 * Returns the string that a float becomes when it is used as a mapping key: its shortest 32-bit form (Go's FormatFloat
 * with 'g').
 */
export function formatFloatKey(value: number): string {
  const single = Math.fround(value);
  if (!Number.isFinite(single)) return Number.isNaN(single) ? ".nan" : single > 0 ? ".inf" : "-.inf";
  if (Object.is(single, -0)) return "-0";
  let digits = 0;
  while (Math.fround(Number(single.toExponential(digits))) !== single) digits++;
  const shortest = single.toExponential(digits);
  const exponent = Number(shortest.split("e")[1]);
  return exponent < -4 || exponent >= 6 ? shortest.replace(/(?<=e[-+])\d$/, "0$&") : String(Number(shortest));
}
