/** Turns the responses of a real API server into the answers of the table. */
import { isObject } from "../../../models/kernel/index.ts";
import { type FieldType, structOfKind } from "../../../models/machinery/types/index.ts";
import type { Value } from "../../../properties/apiserver/kinds/shape.ts";
import { ANY, causesOf, NOT_RECORDED } from "../../../properties/apiserver/recorded/comparison.ts";
import { editBetween, pointerTo } from "../../../properties/apiserver/recorded/edits.ts";
import type { Answer, Row } from "../../../properties/apiserver/recorded/table.ts";

/** The fields whose values the server chooses, unless the request states them. */
const CHOSEN = /controller-uid$|\/(clusterIP|clusterIPs\/0|nodePort|healthCheckNodePort|timeAdded|last\w+Time)$/;

/**
 * Returns a value without the zero values that Go writes for fields that are not pointers, and with a placeholder for
 * each value that the server has chosen.
 *
 * @param type undefined inside a custom resource
 */
function recorded(value: Value, asked: Value, path: string, type: FieldType | undefined): Value {
  if (CHOSEN.test(path) && value !== asked && !["", "None", null].includes(value)) return ANY;
  const each = type?.kind === "list" || type?.kind === "map" ? type.of : undefined;
  if (Array.isArray(value)) return value.map((one, i) => recorded(one, asked?.[i], `${path}/${i}`, each));
  if (!isObject(value)) return value;
  const entries = Object.entries(value).flatMap(([name, given]) => {
    const field = type?.kind === "struct" ? type.of.fields.get(name) : undefined;
    const at = pointerTo(path, name);
    const inner = recorded(given, asked?.[name], at, field?.type ?? each);
    const isUnstatedQuantity = inner === "0" && asked?.[name] === undefined;
    const isEmpty = typeof inner === "object" ? Object.keys(inner ?? {}).length === 0 : !inner || isUnstatedQuantity;
    const isFiller = field !== undefined && (inner === null || (isEmpty && !field.isPointer));
    return isFiller || NOT_RECORDED.test(at) ? [] : [[name, inner]];
  });
  return Object.fromEntries(entries);
}

/** Returns a server's object in the form of the table. */
export function recordedObject(object: Value, asked: Value): Value {
  const struct = structOfKind(object.apiVersion, object.kind);
  return recorded(object, asked, object.kind, struct && { kind: "struct", of: struct });
}

/**
 * Returns the answer of the table for a response.
 *
 * @param asked the object of which the answer is an edit
 */
export function answerOf(code: number, body: Value, asked: Value): Answer {
  if (code === 422) return causesOf(body);
  if (code >= 300) return code;
  const changes = Object.entries(editBetween(asked, recordedObject(body, asked)));
  return Object.fromEntries(changes.filter(([pointer]) => !NOT_RECORDED.test(body.kind + pointer)));
}

/** Returns a row as a line of a raw template literal. */
export function lineOf(row: Row): string {
  return JSON.stringify(row)
    .replace(/(\w)\1{15,}/g, (all, letter) => `<${all.length} ${letter}>`)
    .replaceAll("`", "\\u0060")
    .replaceAll("${", "\\u0024{");
}
