import { useMemo } from "preact/hooks";
import type { PageExtension, TabProperties } from "../../runner/web/app/extension.ts";
import { parseValue } from "../cluster/manifests/documents.ts";
import { stringifyYaml } from "../cluster/manifests/yaml.ts";
import { clusterAt, statusHistoryOf } from "./cluster.ts";
import { ClusterView } from "./cluster-view.tsx";
import { hasObjects, objectsNamedIn } from "./objects.ts";
import { ObjectsView } from "./objects-view.tsx";
import { StatusHistoryView } from "./status-history-view.tsx";

/**
 * The "Cluster" tab of a run's HTML report. It shows the nodes and pods, the objects that the selected trace line
 * mentions, and their status over time.
 */
export default {
  id: "cluster",
  title: "Cluster",
  isShown: hasObjects,
  Panel,
  yaml: { parse: parseValue, stringify: stringifyYaml },
} satisfies PageExtension;

function Panel({ recording, row, onMove }: TabProperties) {
  const event = row?.event ?? 0;
  const { verdict } = recording.result;
  const text = `${verdict.kind === "violated" ? verdict.violation.explanation : ""} ${row?.what ?? ""}`;
  const cluster = useMemo(() => clusterAt(recording, event), [recording, event]);
  const history = useMemo(() => statusHistoryOf(recording), [recording]);
  const objects = useMemo(() => objectsNamedIn(text, recording, event), [text, recording, event]);
  return (
    <section role="tabpanel" aria-label="Cluster">
      {objects.length > 0 && <ObjectsView lines={objects} />}
      {cluster !== null && <ClusterView cluster={cluster} />}
      {cluster === null && objects.length === 0 && <p class="facts">The API has no object to show at this event.</p>}
      {history !== null && (
        <>
          <h2>Status history</h2>
          <StatusHistoryView
            history={history}
            atSeconds={(row?.atUs ?? 0) / 1e6}
            onMove={(seconds) => onMove(seconds * 1e6)}
          />
        </>
      )}
    </section>
  );
}
