import { OFF, ON } from "./feature-gates.generated.ts";

/** Returns whether a feature gate is enabled by default, or null if Kubernetes has no such gate. */
export function defaultOfGate(name: string): boolean | null {
  const isIn = (names: string) => names.trim().split(/\s+/).includes(name);
  return isIn(ON) ? true : isIn(OFF) ? false : null;
}
