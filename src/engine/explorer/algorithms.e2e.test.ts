/**
 * Compares `verify` with TLC on twelve algorithms of https://github.com/tlaplus/Examples. TLC finds no violation in any
 * of them. `FULL_MODELS=1` uses the published constants throughout, which takes minutes.
 */
import { describe, expect, test } from "vitest";
import { alternatingBit } from "../../../test/fixtures/algorithms/alternating-bit.mjs";
import { asyncTermination } from "../../../test/fixtures/algorithms/async-termination.mjs";
import { barrier } from "../../../test/fixtures/algorithms/barrier.mjs";
import { changRoberts } from "../../../test/fixtures/algorithms/chang-roberts.mjs";
import { diningPhilosophers } from "../../../test/fixtures/algorithms/dining-philosophers.mjs";
import { echo } from "../../../test/fixtures/algorithms/echo.mjs";
import { ewd840 } from "../../../test/fixtures/algorithms/ewd840.mjs";
import { lamportMutex } from "../../../test/fixtures/algorithms/lamport-mutex.mjs";
import { paxos } from "../../../test/fixtures/algorithms/paxos.mjs";
import { readersWriters } from "../../../test/fixtures/algorithms/readers-writers.mjs";
import { tokenRing } from "../../../test/fixtures/algorithms/token-ring.mjs";
import { twoPhase } from "../../../test/fixtures/algorithms/two-phase.mjs";
import type { AnySuite } from "../harness/suite/suite.ts";
import { search } from "./testdata/search.ts";
import type { Bounds } from "./types.ts";

interface Algorithm {
  /** The defaults of its constants are those of the published configuration. */
  create(constants: { readonly hasBug: boolean }): unknown;
  /** The property that the planted bug violates. */
  readonly violates: RegExp;
  /** `distinctStates` in the published manifest.json, if the fixture has the same steps as the specification. */
  readonly states?: number;
  /** Other constants, for a short test. */
  readonly small?: object;
  /** Other constants, if the published ones are too small for the bug. */
  readonly large?: object;
  readonly bounds?: Partial<Bounds>;
}

const ALGORITHMS: readonly Algorithm[] = [
  { create: twoPhase, violates: /consistent/, states: 288 },
  { create: paxos, violates: /proposals-are-safe/, states: 25, large: { n: 3, values: ["x", "y"] } },
  { create: changRoberts, violates: /a-candidate-wins/ },
  { create: ewd840, violates: /termination-is-detected/, states: 302 },
  { create: asyncTermination, violates: /detection-is-right/, states: 4097, small: { n: 2 } },
  { create: echo, violates: /the-parents-form-a-tree/ },
  { create: lamportMutex, violates: /mutual-exclusion/, states: 724_274, small: { n: 2 } },
  { create: diningPhilosophers, violates: /philosopher-\d-eats/, states: 67 },
  { create: readersWriters, violates: /write-\d-begins|read-\d-ends/, states: 21_527, small: { n: 2 } },
  { create: tokenRing, violates: /one-token/, states: 46_656, small: { n: 4 } },
  { create: barrier, violates: /nobody-leaves-early/, states: 64 },
  // The published constraint allows two messages in each direction.
  { create: alternatingBit, violates: /the-bit-is-acknowledged/, bounds: { messages: 4 } },
];

const IS_FULL = process.env["FULL_MODELS"] === "1";

for (const { create, violates, states, small, large, bounds } of ALGORITHMS)
  describe(create.name, IS_FULL ? { timeout: 600_000 } : {}, () => {
    const constants = IS_FULL ? undefined : small;
    function verify(hasBug: boolean, given = constants) {
      const suite = create({ ...given, hasBug }) as AnySuite;
      const all = { timers: "unlimited", duplicates: "unlimited", ...bounds } as const;
      const result = search(suite, all, { goesOn: (count) => IS_FULL || count < 100_000 });
      return {
        ...result,
        idle: suite.properties.filter(({ id, required }) => required && !result.reached.includes(id)),
      };
    }

    test("is verified", () => {
      const count = constants === undefined && states !== undefined && { states };
      expect(verify(false)).toMatchObject({ verdict: "verified", idle: [], ...count });
      if (large !== undefined) expect(verify(false, large).verdict).toBe("verified");
    });

    test("is violated with its bug", () => {
      expect(verify(true, large).verdict).toMatch(violates);
    });
  });
