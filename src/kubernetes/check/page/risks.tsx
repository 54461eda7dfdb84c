import { displayName } from "../../cluster/driver/names.ts";
import { detailsOf, guessInWords, headlineOf, placeOf } from "../report/wording.ts";
import type { CheckResult, Risk } from "../result.ts";

/** The number of risks that are shown unfolded. The rest are folded, so that the tables below stay in view. */
const OPEN_MAX = 5;

/** The risks, the worst first, and below them the guesses, the notes and what was not simulated. */
export function RisksView({ result }: { readonly result: CheckResult }) {
  const { risks = [], guesses = [], skipped = [], loaded } = result;
  const open = risks.filter(({ severity }) => severity !== "note");
  const notes = risks.filter(({ severity }) => severity === "note");
  const unsimulated = loaded.filter(({ state }) => state === "not simulated");
  return (
    <section aria-label="Risks">
      <RiskList risks={open.slice(0, OPEN_MAX)} />
      {open.length > OPEN_MAX && (
        <details>
          <summary>More risks ({open.length - OPEN_MAX})</summary>
          <RiskList risks={open.slice(OPEN_MAX)} />
        </details>
      )}
      <Folded title="Guesses that affect the figures" lines={guesses.map(guessInWords)} />
      {notes.length > 0 && (
        <details>
          <summary>Notes ({notes.length})</summary>
          <RiskList risks={notes} />
        </details>
      )}
      <Folded
        title="Incidents that were not run"
        lines={skipped.map(({ incident, reason }) => `${incident}: ${reason}`)}
      />
      <Folded
        title="Objects that were not simulated"
        lines={unsimulated.map((one) => `${displayName(one)}: ${one.reason}`)}
      />
    </section>
  );
}

function RiskList({ risks }: { readonly risks: readonly Risk[] }) {
  return (
    <ul class="risks">
      {risks.map((risk) => (
        <li key={headlineOf(risk)} class={risk.severity}>
          <b>{displayName(risk)}</b> {risk.text} <small>{placeOf(risk)}</small>
          {detailsOf(risk).map((text) => (
            <div key={text} class="facts">
              {text}
            </div>
          ))}
        </li>
      ))}
    </ul>
  );
}

function Folded({ title, lines }: { readonly title: string; readonly lines: readonly string[] }) {
  if (lines.length === 0) return null;
  return (
    <details>
      <summary>
        {title} ({lines.length})
      </summary>
      <ul class="notes">
        {lines.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </details>
  );
}
