import { OFF, ON } from "./feature-gates.generated.ts";

/** Whether a feature gate is on unless a flag names it. Null: Kubernetes has no such gate. */
export function defaultOfGate(name: string): boolean | null {
  const isIn = (names: string) => names.trim().split(/\s+/).includes(name);
  return isIn(ON) ? true : isIn(OFF) ? false : null;
}
