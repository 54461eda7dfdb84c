import { describe, expect, it } from "vitest";
import { firstVersionOf, Identities } from "./identity.ts";

const PODS = firstVersionOf("pods");

/** A state with a stored pod, and the version that a controller has last written. */
function state(stored: number, written: number, phase = "Running") {
  const pod = { metadata: { resourceVersion: String(PODS + stored) }, status: { phase } };
  return { store: { pods: [pod] }, slots: [{ state: { writes: { pods: PODS + written } } }] };
}

describe("the identity of a state", () => {
  const identities = new Identities();

  it("ignores the versions as long as their order stays", () => {
    expect(identities.of(state(3, 5))).toBe(identities.of(state(1, 9)));
  });

  it("tells every other order of versions apart, and every other field", () => {
    const states = [state(3, 5), state(5, 3), state(4, 4), state(3, 5, "Failed")];
    expect(new Set(states.map((one) => identities.of(one))).size).toBe(states.length);
  });

  it("keeps ordinary numbers, such as times", () => {
    expect(identities.of({ now: 86_400_000_000 })).not.toBe(identities.of({ now: 86_400_000_001 }));
  });
});
