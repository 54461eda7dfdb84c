import { useState } from "preact/hooks";
import { displayName } from "../../cluster/driver/names.ts";
import { StatusHistoryView } from "../../page/status-history-view.tsx";
import type { IncidentResult } from "../result.ts";

interface Properties {
  /** The service or workload that the reader has selected. */
  readonly subject: string;
  /** Whether the results are for the manifests with the fix applied. */
  readonly isFixed: boolean;
  readonly summary: string;
  /** The incident's result for each of its targets, the worst first. */
  readonly results: readonly IncidentResult[];
}

/** The effects of one incident: as a timeline, and as bars over time. */
export function IncidentView({ subject, isFixed, summary, results }: Properties) {
  const [chosen, setChosen] = useState(0);
  const [first] = results;
  const { incident, target, equalTargets, film: history, timeline, workloads, blocked } = results[chosen] ?? first!;
  const [at, setAt] = useState(() => firstDegradation(results[0]!, subject));
  const deciding = workloads.filter(({ decidedBy }) => decidedBy !== "");
  return (
    <section class="incident" aria-label={`${incident}: ${subject}`}>
      <h2>
        {subject} during {incident} of{" "}
        {results.length === 1 ? (
          target
        ) : (
          <select
            aria-label="Target of the incident"
            value={chosen}
            onChange={({ currentTarget }) => setChosen(Number(currentTarget.value))}
          >
            {results.map((result, i) => (
              <option key={result.target} value={i}>
                {result.target}
              </option>
            ))}
          </select>
        )}
        {isFixed && ", with the fix"}
      </h2>
      <p>
        {summary} {equalTargets.length > 0 && `The same happens with ${equalTargets.join(", ")}.`}
      </p>
      <div class="columns">
        <div>
          <h3>Timeline</h3>
          <ol class="moments">
            {timeline.map(({ atSeconds, what }) => (
              <li key={`${atSeconds} ${what}`}>
                <button type="button" onClick={() => setAt(atSeconds)}>
                  <time>{atSeconds} s</time> {what}
                </button>
              </li>
            ))}
          </ol>
          {blocked.map(({ what, by, reason }) => (
            <p key={`${what} ${by}`} class="violated">
              The {what} never ends, because of {by}: {reason}
            </p>
          ))}
          {deciding.length > 0 && (
            <>
              <h3>Relevant fields of the manifests</h3>
              <ul class="notes">
                {deciding.map((workload) => (
                  <li key={displayName(workload)}>
                    {displayName(workload)}: <code>{workload.decidedBy}</code>
                  </li>
                ))}
              </ul>
            </>
          )}
        </div>
        {history !== undefined && <StatusHistoryView history={history} atSeconds={at} onMove={setAt} />}
      </div>
    </section>
  );
}

/** Returns the time in seconds at which the subject's status first became degraded, or 0 if it never did. */
function firstDegradation({ film: history }: IncidentResult, subject: string): number {
  const track = history?.tracks.find(({ name }) => name === subject);
  return track?.changes.find(({ tone }) => tone === "bad" || tone === "part")?.atSeconds ?? 0;
}
