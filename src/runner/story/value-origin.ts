/** Finds the function that computed the new value of a field, by repeating a step of a model in V8's debugger. */
import type { Debugger, Runtime } from "node:inspector";
import { isObject } from "../../../models/kernel/index.ts";
import type { TracedStep } from "../../engine/narration/causes.ts";
import type { Frame } from "../../engine/narration/frames.ts";
import { Inspector, mayInspect } from "./inspector.ts";
import { captureStack, framesOf, functionAt } from "./stacks.ts";
import { repeatStep } from "./step-code.ts";

/** The number of statements after which the search gives up. Each pause takes several milliseconds. */
const PAUSES_MAX = 800;

export interface ValueOrigin {
  readonly field: string;
  readonly value: number | string;
  /** The statement that returned the value. */
  readonly frame: Frame;
}

/**
 * Returns the origin of the first of some fields to which a step gives a new number or string. That is the last function
 * that returned this value to a caller that was still running when the new state was built. Returns null if there is
 * none, as for a constant.
 *
 * It uses no coverage, so V8 discards only the optimized code of the functions that it steps through.
 */
export function originOfChange(step: TracedStep, fields: readonly string[]): ValueOrigin | null {
  const before = step.given !== null && "before" in step.given ? step.given.before : null;
  if (fields.length === 0 || !isObject(before)) return null;
  const [old, next] = [before, repeatStep(step)?.state].map((state) => new Map(Object.entries(Object(state))));
  const changes = fields.flatMap((field) => {
    const value = next!.get(field);
    return value !== old!.get(field) && (typeof value === "number" || typeof value === "string")
      ? { field, value }
      : [];
  });
  const [change] = changes;
  try {
    if (change === undefined || !mayInspect()) return null;
    const frame = findReturn(step, change, [...next!.keys()]);
    return frame === undefined ? null : { ...change, frame };
  } catch {
    // Node's permission model, for example, forbids the inspector.
    return null;
  }
}

/** @param keys the fields by which a state is recognized */
function findReturn(step: TracedStep, { field, value }: Omit<ValueOrigin, "frame">, keys: readonly string[]) {
  const inspector = new Inspector();
  const urls = new Map<string, string>();
  /** The returns of the value whose callers are still running, the latest last. */
  let returns: { readonly depth: number; readonly stack: Error }[] = [];
  let found: Error | undefined;
  let pausesLeft = PAUSES_MAX;
  const isNewState = ({ type, subtype, objectId }: Runtime.RemoteObject) => {
    if (type !== "object" || subtype !== undefined) return false;
    const request = { objectId, ownProperties: true };
    const { result } = inspector.ask<Runtime.GetPropertiesReturnType>("Runtime.getProperties", request);
    const own = new Map(result.map((property) => [property.name, property.value?.value]));
    return own.get(field) === value && keys.every((key) => own.has(key));
  };
  const observe = (frames: readonly Debugger.CallFrame[]) => {
    const { returnValue, functionName, location } = frames[0]!;
    if (returnValue === undefined) return;
    if (isNewState(returnValue)) {
      found = returns.at(-1)?.stack;
      pausesLeft = 0;
      return;
    }
    returns = returns.filter(({ depth }) => depth <= frames.length);
    const url = urls.get(location.scriptId) ?? "";
    if (returnValue.value === value && functionName !== "" && functionAt(url, location, functionName) !== null)
      returns.push({ depth: frames.length, stack: captureStack() });
  };
  inspector.on("Debugger.scriptParsed", ({ params }) => urls.set(params.scriptId, params.url));
  inspector.on("Debugger.paused", ({ params }) => {
    try {
      if (pausesLeft-- > 0) observe(params.callFrames);
    } finally {
      inspector.ask(pausesLeft > 0 ? "Debugger.stepInto" : "Debugger.resume");
    }
  });
  try {
    inspector.ask("Debugger.enable");
    inspector.ask("Debugger.pause");
    repeatStep(step);
    pausesLeft = 0;
  } finally {
    inspector.disconnect();
  }
  return framesOf(found)[0];
}
