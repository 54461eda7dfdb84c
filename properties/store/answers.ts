/** Describes how an answer of the store differs from that of the sequential model. */
import type { StoreResponse } from "../../models/store/types.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import {
  applyRequest,
  isReadRequest,
  type StoreModelState,
  type StoreOp,
} from "../../src/engine/checkers/models/store.ts";

export function describeWrongAnswer(expected: StoreResponse, actual: StoreResponse): string {
  const [due, given] = [expected, actual].map((one) => (one.kind === "error" ? one.code : undefined));
  return due === given ? describeMismatch("", expected, actual) : describeMismatch("error", due, given);
}

/**
 * Compares an answer with that of the state whose revision it names, or else of the latest state. Returns null for a
 * write that no member has applied, because no answer would be right.
 *
 * @param states the states in which the call may have taken effect
 */
export function explainAnswer(
  states: readonly StoreModelState[],
  { request, response }: StoreOp,
  isApplied: boolean,
): string | null {
  if (response === null || !(isApplied || isReadRequest(request))) return null;
  const named = states.find(({ revision }) => response.kind !== "error" && revision === response.revision);
  return `its answer has the wrong ${describeWrongAnswer(applyRequest(named ?? states.at(-1)!, request).response, response)}`;
}
