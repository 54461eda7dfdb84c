import { EXPERIMENTS, type UserAction } from "../experiments.ts";
import type { ClusterSummary } from "../protocol.ts";

interface Properties {
  readonly summary: ClusterSummary;
  readonly onTry: (deeds: readonly UserAction[], speed: number) => void;
}

/** Questions to begin with. The cluster answers them. */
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
