import { joinNames } from "../../../engine/narration/text.ts";
import { displayName } from "../../cluster/driver/names.ts";
import { yamlOf } from "../fix/patches.ts";
import type { Fix } from "../result.ts";

/** The result of `check --fix`: the changes, the remaining problems, and the patches. */
export function FixView({ fix: { workloads, patches, resources, isSmallest } }: { readonly fix: Fix }) {
  const helped = workloads.filter(({ changes }) => changes.length > 0);
  const rest = workloads.filter(({ left, changes }) => left.length > 0 || changes.length === 0);
  const unblocked = new Set(helped.flatMap((one) => one.unblocked));
  const objects = [...patches, ...resources];
  return (
    <section class="fix" aria-label="The fix">
      <h2>
        {workloads.length === 0
          ? "Nothing needs a fix"
          : helped.length === 0
            ? "Nothing that was tried helps"
            : "The fix"}
      </h2>
      <div class="columns">
        <ul class="notes">
          {helped.map((workload) => (
            <li key={displayName(workload)}>
              <b>{displayName(workload)}:</b> {workload.changes.join("; ")}
            </li>
          ))}
          {unblocked.size > 0 && <li>No longer blocked: {joinNames([...unblocked], 8)}.</li>}
          {[...new Set(helped.flatMap(({ cautions }) => cautions))].map((text) => (
            <li key={text} class="facts">
              {text}
            </li>
          ))}
          {!isSmallest && <li class="facts">The search ran out of time, so some changes may not be needed.</li>}
          {rest.map((workload) => (
            <li key={displayName(workload)}>
              <details>
                <summary>Remaining problems of {displayName(workload)}</summary>
                {workload.left.map((text) => (
                  <p key={text}>{text}</p>
                ))}
                {workload.leftOut !== "" && <p>Not tried: {workload.leftOut}.</p>}
              </details>
            </li>
          ))}
        </ul>
        {objects.length > 0 && (
          <figure class="excerpt">
            <figcaption>Patches for kubectl patch or kustomize, and new objects</figcaption>
            <pre>{yamlOf(objects)}</pre>
          </figure>
        )}
      </div>
    </section>
  );
}
