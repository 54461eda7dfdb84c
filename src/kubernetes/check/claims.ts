/** Says in words what a line of `seatrial.expect` claims, so that a user can tell whether it is true. */

import { joinNames } from "../../engine/narration/text.ts";
import { displayName } from "../cluster/driver/names.ts";
import { lineOfStatement } from "./application/statements.ts";
import type { Fact, FactKey, StatedValues, Statement } from "./application/types.ts";
import type { Condition } from "./report/gate.ts";
import type { Finding } from "./result.ts";
import { HARMLESS_IF } from "./rule-effects.ts";

type Line = Required<Pick<Condition, "statement" | "claim" | "topic">>;

const OF_FACTS: { readonly [Key in FactKey]: (subject: string, value: StatedValues[Key]) => string } = {
  start: (subject, seconds) =>
    `${subject} answers ${seconds === 0 ? "as soon as" : `within ${seconds} s after`} its container starts`,
  shutdown: (subject, seconds) => `${subject} answers new requests for ${seconds} s after SIGTERM`,
  exit: (subject, seconds) => `${subject} exits within ${seconds} s after SIGTERM`,
  preStop: (subject, seconds) => `the preStop hook of ${subject} always takes ${seconds} s`,
  quorum: (subject, pods) =>
    `${subject} still answers when only ${pods === true ? "a majority" : pods || 1} of its pods ${Number(pods) > 1 ? "run" : "runs"}`,
  single: (subject, isSingle) => `${subject} ${isSingle ? "must run only once" : "can run several times"}`,
  needs: (subject, keys) =>
    `${subject} needs no other Service for any of its requests${keys.length === 0 ? "" : `, except ${joinNames(keys, keys.length)}`}`,
  container: (subject, name) => `container ${name} answers the requests to ${subject}`,
  endpointDelay: (subject, seconds) => `the controller of ${subject} stops using a removed pod within ${seconds} s`,
  ports: (subject, ports) =>
    `clients use no port of ${subject}${ports.length === 0 ? "" : ` but ${joinNames(ports.map(String), ports.length)}`}`,
  optional: (subject, isOptional) => `clients ${isOptional ? "work without" : "need"} ${subject}`,
};

/**
 * Returns the line that states a fact about a program, with its claim.
 *
 * @param ruledOut the possible dependencies that the line denies
 */
export function stating<Key extends FactKey>(
  statement: Omit<Statement<Key>, "from">,
  ruledOut: readonly Fact<string>[] = [],
): Line {
  const { subject, key, value } = statement;
  const sentences = [`${OF_FACTS[key](subject, value)}.`, ...denialsOf(ruledOut)];
  return { statement: lineOfStatement(statement), claim: sentences.join(" "), topic: key };
}

/** The number of Services that a sentence of a claim names. It counts the others. */
const SERVICES_MAX = 12;

function denialsOf(ruledOut: readonly Fact<string>[]): readonly string[] {
  const named = ruledOut.filter(({ isHidden }) => !isHidden).map(({ value, evidence }) => `${value} (${evidence})`);
  const hidden = ruledOut.filter(({ isHidden }) => isHidden).map(({ value }) => value);
  const also = named.length === 0 ? "" : "also ";
  return [
    ...(named.length === 0 ? [] : [`This rules out ${joinNames(named, SERVICES_MAX)}, which its manifests name.`]),
    ...(hidden.length === 0
      ? []
      : [`This ${also}rules out ${joinNames(hidden, SERVICES_MAX)}, which its code may call.`]),
  ];
}

/**
 * Returns the line that calls a finding harmless, with its claim.
 *
 * @param isNeeded whether the figures count the finding's object as a part of the subject, rather than a possible one
 */
export function dismissing(
  finding: Pick<Finding, "kind" | "namespace" | "name" | "id" | "key">,
  isNeeded: boolean,
): Line {
  const subject = displayName(finding);
  const fact = HARMLESS_IF[finding.id]?.(subject, finding) ?? `this finding about ${subject} makes no request fail`;
  return {
    statement: lineOfStatement({ subject, key: "harmless", value: [finding.id] }),
    claim: `${fact}${isNeeded ? "" : ", or nothing with a limit depends on it"}.`,
    topic: finding.id,
  };
}
