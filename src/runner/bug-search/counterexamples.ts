/** The file of `bugs --counterexamples`: for each seeded bug, a scenario that has shown it. */
import { existsSync } from "node:fs";
import * as Schema from "effect/Schema";
import type { Scenario } from "../../engine/harness/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite.ts";
import { readDocument } from "../loader/document.ts";
import { validateScenario } from "../loader/scenarios.ts";
import { decodeInline, encodeInline } from "../replay/inline.ts";

const CounterexamplesSchema = Schema.Struct({
  format: Schema.Literal(1),
  scenarios: Schema.Record(Schema.String, Schema.String),
});

/**
 * Counterexample scenarios by bug id, encoded as for `replay --inline`. Unlike a run number, a scenario stays valid
 * when the generator changes.
 */
export class Counterexamples {
  readonly #encoded = new Map<string, string>();

  /** Loads the counterexamples from a file, if it exists. Throws UsageError if it is invalid. */
  constructor(file: string) {
    if (!existsSync(file)) return;
    const document = readDocument(file);
    for (const [id, word] of Object.entries(document.decode(CounterexamplesSchema).scenarios)) {
      try {
        decodeInline(word);
      } catch {
        document.reject([{ path: ["scenarios", id], message: "the scenario is cut off or damaged" }]);
      }
      this.#encoded.set(id, word);
    }
  }

  /**
   * Returns the stored scenario for a bug. Returns null if there is none, or if it is no longer valid for the suite.
   */
  get(id: string, suite: AnySuite): Scenario | null {
    const word = this.#encoded.get(id);
    const checked = word === undefined ? null : validateScenario(suite, decodeInline(word));
    return checked?.kind === "fits" ? checked.value : null;
  }

  set(id: string, scenario: Scenario): void {
    this.#encoded.set(id, encodeInline(scenario));
  }

  /** The text of the file, with one line for each bug in the order of the ids. */
  render(): string {
    const sorted = [...this.#encoded].sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true }));
    return `${JSON.stringify({ format: 1, scenarios: Object.fromEntries(sorted) }, null, 2)}\n`;
  }
}
