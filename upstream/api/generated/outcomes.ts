/** What is compared of an answer. */
import { createHash } from "node:crypto";
import { isObject } from "../../../models/kernel/index.ts";
import { withoutOwnWarnings } from "../differences.ts";
import type { Answer } from "../requests.ts";
import type { Loose } from "./examples.ts";

/** The status, and the reason of a refusal or the whole object. */
export function outcomeOf({ status, body }: Answer): Loose {
  const { metadata = {}, ...content } = JSON.parse(body);
  if (content.kind === "Status") return { status, reason: content.reason };
  const { managedFields: _, ...rest } = metadata;
  return { status, object: masked("", withoutChance(withoutGeneratedName({ ...content, metadata: rest }))) };
}

/** What else an answer says. It is compared only with a full record. */
export function detailsOf({ warning = "", body }: Answer): Loose {
  const { kind, metadata, details, message } = JSON.parse(body);
  const causes = (details?.causes ?? []).map(({ field, reason }: Loose) => `${field} ${reason}`);
  const managers = (metadata?.managedFields ?? []).map(({ time: _, ...entry }: Loose) => [
    `${entry.manager} ${entry.operation} ${entry.subresource ?? ""}`,
    entry,
  ]);
  return {
    causes: [...new Set(causes)].sort().join(", "),
    message: kind === "Status" ? masked("", message) : undefined,
    warnings: masked("", withoutOwnWarnings(warning)),
    managers: masked("", Object.fromEntries(managers)),
  };
}

/** Without what a server chooses by chance, or writes a moment later. */
function withoutChance(object: Loose): Loose {
  const { kind, status } = object;
  if (["CustomResourceDefinition", "APIService", "FlowSchema"].includes(kind))
    return { ...object, status: { ...status, conditions: undefined, acceptedNames: undefined } };
  // The two administrators have different names.
  const user = { username: "ADMIN", uid: undefined, extra: undefined };
  if (kind === "CertificateSigningRequest") return { ...object, spec: { ...object.spec, ...user } };
  if (kind === "SelfSubjectReview") return { ...object, status: { userInfo: { ...status.userInfo, ...user } } };
  if (kind === "SelfSubjectRulesReview") return { ...object, status: sortedRules(status) };
  if (kind === "TokenRequest") return { ...object, status: { ...status, token: typeof status.token } };
  return object;
}

function withoutGeneratedName(object: Loose): Loose {
  const { generateName, name } = object.metadata;
  const isGenerated = generateName && name?.slice(0, -5) === generateName.slice(0, 58);
  return isGenerated ? JSON.parse(JSON.stringify(object).replaceAll(`"${name}"`, '"NAME"')) : object;
}

function sortedRules({ resourceRules, nonResourceRules, ...status }: Loose): Loose {
  const rules = [...resourceRules, ...nonResourceRules].map((rule) => JSON.stringify(masked("", rule)));
  return { ...status, rules: rules.sort() };
}

const UID = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
/** The times of requests are in 2020 and 2021. */
const NOW = /(?!202[01])\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g;

/** With sorted keys, and with words in place of what is new in each run. */
function masked(key: string, value: unknown): unknown {
  if (key === "resourceVersion" && /^\d+$/.test(String(value))) return "VERSION";
  if (/^(healthCheckN|n)odePort$/.test(key) && Number(value) >= 30_000) return "PORT";
  if (typeof value === "string")
    return value
      .replace(UID, "UID")
      .replace(NOW, "NOW")
      .replace(/\b10\.(96|20\d)\.\d+\.\d+\b(?!\/)/g, (address) => (key === "name" ? address : "ADDRESS"));
  if (Array.isArray(value)) return value.map((element) => masked(key, element));
  if (!isObject(value)) return value;
  const names = Object.keys(value).sort();
  return Object.fromEntries(names.map((name) => [masked("", name), masked(name, value[name])]));
}

export function digestOf(value: unknown): string {
  return createHash("sha256").update(JSON.stringify(value)).digest("base64url").slice(0, 6);
}
