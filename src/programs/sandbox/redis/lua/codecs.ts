// The libraries cjson and cmsgpack.
import { decodeMulti, encode } from "@msgpack/msgpack";
import { formatLuaNumber } from "../printf.ts";
import { bytesOf, JSON_NULL, type LuaValue, placesOf, returning, stringAt, textOf, valueAt } from "./stack.ts";

type Table = Map<LuaValue, LuaValue>;

const utf8Of = (text: string) => Buffer.from(text).toString("latin1");

/** Returns the largest key of a Lua table if all its keys are positive integers, and otherwise null. */
function lengthOf(table: Table): number | null {
  let length = 0;
  for (const key of table.keys()) {
    if (typeof key !== "number" || !Number.isInteger(key) || key < 1) return null;
    length = Math.max(length, key);
  }
  return length;
}

const itemsOf = (table: Table, length: number) => Array.from({ length }, (_, i) => table.get(i + 1) ?? null);

function encodeJson(value: LuaValue): string {
  if (typeof value === "string") return JSON.stringify(value).replaceAll("/", "\\/").replaceAll("\x7f", "\\u007f");
  if (typeof value === "boolean") return String(value);
  if (typeof value === "number") {
    if (!Number.isFinite(value)) throw new Error("Cannot serialise number: must not be NaN or Inf");
    return formatLuaNumber(value);
  }
  if (!(value instanceof Map)) return "null";
  const length = lengthOf(value);
  if (length) {
    if (length > 10 && length > value.size * 2) throw new Error("Cannot serialise table: excessively sparse array");
    return `[${itemsOf(value, length).map(encodeJson).join(",")}]`;
  }
  const members = [...value].map(([key, item]) => {
    if (typeof key !== "number" && typeof key !== "string")
      throw new Error(`Cannot serialise ${typeof key}: table key must be a number or string`);
    return `${encodeJson(typeof key === "number" ? formatLuaNumber(key) : key)}:${encodeJson(item)}`;
  });
  return `{${members.join(",")}}`;
}

function decodeJson(bytes: string): LuaValue {
  // Escapes above ASCII become UTF-8, like the bytes around them.
  const text = bytes.replace(/(?:\\u(?!00[0-7])[\da-fA-F]{4})+|\\./g, (escapes) =>
    escapes.length === 2 ? escapes : utf8Of(JSON.parse(`"${escapes}"`)),
  );
  return JSON.parse(text, (_key, value) => {
    if (value === null) return JSON_NULL;
    return typeof value === "object" && !Array.isArray(value) ? new Map(Object.entries(value)) : value;
  });
}

/**
 * Returns the MessagePack header of a string, array or map: one byte if `length` is at most `shortMax`, and otherwise a
 * tag followed by a 16-bit or 32-bit length.
 */
function headerOf(length: number, short: number, shortMax: number, long: number): string {
  if (length <= shortMax) return String.fromCharCode(short + length);
  const low = [(length >> 8) & 255, length & 255];
  return String.fromCharCode(
    ...(length < 2 ** 16 ? [long, ...low] : [long + 1, length >>> 24, (length >> 16) & 255, ...low]),
  );
}

/**
 * Encodes a Lua value as MessagePack. The msgpack library is used only for numbers, because it cannot write strings
 * that are not UTF-8, or numeric map keys.
 */
function pack(value: LuaValue): string {
  if (typeof value === "number") {
    if (Number.isInteger(value) && !Number.isSafeInteger(value) && Math.abs(value) < 2 ** 63)
      return textOf(encode(BigInt(value), { useBigInt64: true }));
    return textOf(encode(value, { forceFloat32: Math.fround(value) === value }));
  }
  if (typeof value === "boolean") return value ? "\xc3" : "\xc2";
  if (typeof value === "string") {
    const { length } = value;
    return (length > 31 && length < 256 ? String.fromCharCode(0xd9, length) : headerOf(length, 0xa0, 31, 0xda)) + value;
  }
  if (!(value instanceof Map)) return "\xc0";
  const { size } = value;
  if (lengthOf(value) === size) return headerOf(size, 0x90, 15, 0xdc) + itemsOf(value, size).map(pack).join("");
  return headerOf(size, 0x80, 15, 0xde) + [...value].map(([key, item]) => pack(key) + pack(item)).join("");
}

/**
 * The options for decoding MessagePack. The decoder returns maps as objects, so keys are stored as JSON to keep numeric
 * keys numeric.
 */
const DECODING = { rawStrings: true, mapKeyConverter: (key: unknown) => JSON.stringify([key]) };

function fromUnpacked(value: unknown): LuaValue {
  if (typeof value !== "object" || value === null) return value as LuaValue;
  if (ArrayBuffer.isView(value)) return textOf(value as Uint8Array);
  if (Array.isArray(value)) return value.map(fromUnpacked);
  const keyOf = ([key]: [string | number]) => (typeof key === "string" ? utf8Of(key) : key);
  return new Map(Object.entries(value).map(([key, item]) => [keyOf(JSON.parse(key)), fromUnpacked(item)]));
}

export const CJSON = {
  encode: returning((state) => [encodeJson(valueAt(state, 1))]),
  decode: returning((state) => [decodeJson(stringAt(state, 1))]),
};

export const CMSGPACK = {
  pack: returning((state) => {
    const values = placesOf(state).map((at) => valueAt(state, at));
    if (values.length === 0) throw new Error("MessagePack pack needs input.");
    return [values.map(pack).join("")];
  }),
  unpack: returning((state) => [...decodeMulti(bytesOf(stringAt(state, 1)), DECODING)].map(fromUnpacked)),
};
