/** ConfigMaps and Secrets (kubernetes pkg/apis/core/validation/validation.go). */

import { base64, base64Length, utf8Length } from "../../machinery/base64.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { ConfigMap, Secret, StringMap } from "../../machinery/kinds/index.ts";
import { ownField } from "../../machinery/meta.ts";
import { ACCOUNT_NAME_ANNOTATION, TOKEN_SECRET_TYPE } from "../../machinery/well-known.ts";
import type { KindRules } from "./base.ts";
import { type Errors, forbidden, IMMUTABLE, invalid, invalidAll, required, tooLong } from "./fields.ts";
import { configKey } from "./names.ts";

const BYTES_MAX = 1024 * 1024;

export const CONFIG_MAP: KindRules<ConfigMap> = {
  validate: (map, errors) => {
    const binary = map.binaryData ?? {};
    for (const key of Object.keys(map.data ?? {}))
      if (binary[key] !== undefined)
        errors.push(invalid(`data[${key}]`, key, "duplicate of key present in binaryData"));
    validateData(map.data ?? {}, "data", errors);
    validateData(binary, "binaryData", errors);
    validateSize(sizeOf(map.data ?? {}, utf8Length) + sizeOf(binary, base64Length), "[]", errors);
  },
  validateUpdate: (map, old, errors) => {
    if (old.immutable !== true) return;
    if (map.immutable !== true) errors.push(forbidden("immutable", "field is immutable when `immutable` is set"));
    for (const name of ["data", "binaryData"] as const)
      if (!deepEqual(map[name] ?? {}, old[name] ?? {}))
        errors.push(forbidden(name, "field is immutable when `immutable` is set"));
  },
};

/** The keys that a Secret of a type must have. */
const KEYS_OF_TYPE: Readonly<Record<string, readonly string[]>> = {
  "kubernetes.io/dockercfg": [".dockercfg"],
  "kubernetes.io/dockerconfigjson": [".dockerconfigjson"],
  "kubernetes.io/ssh-auth": ["ssh-privatekey"],
  "kubernetes.io/tls": ["tls.crt", "tls.key"],
};

export const SECRET: KindRules<Secret> = {
  defaults: (secret) => withStringData(secret.type === undefined ? { ...secret, type: "Opaque" } : secret),
  validate: (secret, errors) => {
    const data = secret.data ?? {};
    validateData(data, "data", errors);
    validateSize(sizeOf(data, base64Length), "data", errors);
    const keys = ownField(KEYS_OF_TYPE, secret.type ?? "") ?? [];
    for (const key of keys) if (data[key] === undefined) errors.push(required(`data[${key}]`));
    for (const key of secret.type?.startsWith("kubernetes.io/docker") ? keys : [])
      if (data[key] !== undefined && !isJsonObject(data[key]))
        errors.push(invalid(`data[${key}]`, "<secret contents redacted>", "must be a JSON object"));
    if (secret.type === "kubernetes.io/ssh-auth" && data["ssh-privatekey"] === "")
      errors.push(required("data[ssh-privatekey]"));
    if (secret.type === TOKEN_SECRET_TYPE && !secret.metadata.annotations?.[ACCOUNT_NAME_ANNOTATION])
      errors.push(required(`metadata.annotations[${ACCOUNT_NAME_ANNOTATION}]`));
    if (secret.type === "kubernetes.io/basic-auth" && data["username"] === undefined && data["password"] === undefined)
      errors.push(required("data[username]"), required("data[password]"));
  },
  validateUpdate: (secret, old, errors) => {
    if (secret.type !== old.type) errors.push(invalid("type", secret.type ?? "", IMMUTABLE));
    if (old.immutable !== true) return;
    if (secret.immutable !== true) errors.push(forbidden("immutable", "field is immutable when `immutable` is set"));
    if (!deepEqual(secret.data ?? {}, old.data ?? {}))
      errors.push(forbidden("data", "field is immutable when `immutable` is set"));
  },
  warnings: ({ type, data = {} }) => (type === "kubernetes.io/tls" ? missingPem(data) : []),
  fields: ({ type }) => ({ type: type ?? "" }),
};

/**
 * Moves `stringData` into `data`, where it replaces values with the same keys. It can only be written, not read
 * (core/v1 Convert_v1_Secret_To_core_Secret).
 */
function withStringData(secret: Secret): Secret {
  const { stringData, ...rest } = secret;
  if (stringData === undefined) return secret;
  const encoded = Object.fromEntries(Object.entries(stringData).map(([key, text]) => [key, base64(text)]));
  return { ...rest, data: { ...secret.data, ...encoded } };
}

/**
 * Returns a message if the certificate or the key of a TLS Secret contains no PEM data. This is only the first of the
 * checks in Go's tls.X509KeyPair.
 */
function missingPem(data: StringMap): readonly string[] {
  const lacks = (key: string) => !atob(data[key] ?? "").includes("-----BEGIN ");
  const input = lacks("tls.crt") ? "certificate" : lacks("tls.key") ? "key" : null;
  return input === null ? [] : [`tls: failed to find any PEM data in ${input} input`];
}

function isJsonObject(encoded: string): boolean {
  try {
    const value: unknown = JSON.parse(atob(encoded));
    return typeof value === "object" && !Array.isArray(value);
  } catch {
    return false;
  }
}

function validateData(data: StringMap, field: string, errors: Errors): void {
  for (const key of Object.keys(data)) invalidAll(errors, `${field}[${key}]`, key, configKey(key));
}

function sizeOf(data: StringMap, length: (text: string) => number): number {
  return Object.values(data).reduce((sum, text) => sum + length(text), 0);
}

/**
 * Checks the total size of the data in a ConfigMap or a Secret. The limit applies to the decoded values, not to their
 * base64 encoding (core.MaxSecretSize).
 */
function validateSize(bytes: number, field: string, errors: Errors): void {
  if (bytes > BYTES_MAX) errors.push(tooLong(field, BYTES_MAX));
}
