import { EXPERIMENTS, type UserAction } from "../experiments.ts";
import type { ClusterSummary } from "../protocol.ts";

interface Properties {
  readonly summary: ClusterSummary;
  readonly onTry: (deeds: readonly UserAction[], speed: number) => void;
}

/** A list of "What happens if …" questions, each of which the user can try out on the cluster. */
export function Experiments({ summary, onTry }: Properties) {
  return (
    <details class="experiments" open>
      <summary>What happens if …</summary>
      <ul>
        {EXPERIMENTS.map(({ question, speed, deedsIn }) => {
          const deeds = deedsIn(summary);
          return (
            <li key={question}>
              <button type="button" disabled={deeds.length === 0} onClick={() => onTry(deeds, speed)}>
                Try
              </button>{" "}
              {question}
            </li>
          );
        })}
      </ul>
    </details>
  );
}
