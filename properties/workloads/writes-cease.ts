import type { Micros } from "../../models/kernel/index.ts";
import type {
  CronJob,
  EndpointSlice,
  Node,
  Pod,
  PodDisruptionBudget,
  Service,
} from "../../models/machinery/kinds/index.ts";
import { serviceOfSlice } from "../cluster/address-rows.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { rootOf } from "../cluster/desired.ts";
import { type Change, type ClusterLedger, type Stored, subMap } from "../cluster/ledger.ts";
import { isTerminal, namespaceOf, same, selects } from "../cluster/objects.ts";
import { programsOf } from "../cluster/programs.ts";
import { exemptionsOf } from "../exemptions/index.ts";
import type { Reason } from "../exemptions/reasons.ts";

/**
 * The quiet period for the check that writes to the store eventually cease. Writing counts as stopped once the last
 * write is older than this.
 */
const QUIET_US: Micros = 10_000_000;
const HEARTBEATS: readonly string[] = ["leases", "events"];

/**
 * How long a workload must be written without a pause before it counts as not converged, in a run where another
 * workload is exempt because it never converges.
 */
const OSCILLATION_US: Micros = 25_000_000;

/**
 * Checks that writes eventually stop when no user changes anything, except for heartbeats: leases, events and node
 * statuses. A workload is exempt if its programs exit again and again, or if an autoscaler, a taint or a preemptor
 * keeps disturbing it, and so is a CronJob that is not suspended. The objects that are derived from their pods are
 * exempt too.
 */
export const writesCease: ClusterProperty = {
  id: "workloads/writes-cease",
  kind: "eventually",
  components: "cluster",
  summary: "When nobody asks for anything, writing stops, except for signs of life.",
  source: "Kivi: no oscillation; Anvil: eventually stable reconciliation, once reached it stays",
  monitor(context) {
    const exemptions = exemptionsOf(context);
    const { ledger } = exemptions;
    const programs = programsOf(context);
    let last: Change | null = null;
    /**
     * For each workload (topmost owner), its last write to the store, and since when it has been written without a
     * pause. Null until the first liveness check.
     */
    let streaks: Map<string, { readonly last: Change; readonly sinceUs: Micros }> | null = null;
    /** For each workload, the last written pod with each set of labels. */
    const lastPods = new Map<string, Map<string, Pod>>();
    ledger.on("*", (change) => {
      if (isHeartbeat(change)) return;
      last = change;
      if (streaks === null) return;
      const object = (change.after ?? change.before)!;
      const root = rootOf(ledger, object);
      if (change.resource === "pods")
        subMap(lastPods, root).set(JSON.stringify(object.metadata.labels ?? {}), object as Pod);
      const streak = streaks.get(root);
      const goesOn = streak !== undefined && change.atUs - streak.last.atUs <= QUIET_US;
      streaks.set(root, { last: change, sinceUs: goesOn ? streak.sinceUs : change.atUs });
    });
    const endsAgain = ({ object }: Stored) =>
      programs.neverReady((object as Pod).spec) || exemptions.ofEnded(object as Pod) !== null;
    const reasonOf = (stored: Stored): Reason | null => {
      if (stored.resource === "cronjobs") return fires(stored) ? "schedule" : null;
      if (isTerminal(stored.object as Pod)) return exemptions.ofEnded(stored.object as Pod);
      return exemptions.ofFlapping(stored.object) ?? (endsAgain(stored) ? "program" : null);
    };
    const describe = (change: Change): string | null => {
      const agoUs = context.now() - change.atUs;
      if (agoUs > QUIET_US) return null;
      const stored = ledger.get(change.resource, change.key);
      const of = stored === undefined ? "" : ` of ${rootOf(ledger, stored.object)}`;
      return `${change.resource} ${change.key}${of} was written ${Math.round(agoUs / 1_000)} ms ago, at revision ${change.revision}`;
    };
    const pending = (): string | null => {
      streaks ??= new Map();
      if (last === null || context.now() - last.atUs > QUIET_US) return null;
      const restless = [
        ...[...ledger.all("cronjobs").values()].filter(fires),
        ...[...ledger.all("pods").values()].filter(
          (pod) => endsAgain(pod) || exemptions.ofFlapping(pod.object) !== null,
        ),
      ];
      if (restless.length === 0) return describe(last);
      const exempt = new Set(restless.map((stored) => rootOf(ledger, stored.object)));
      const pods = [
        ...restless.flatMap(({ resource, object }) => (resource === "pods" ? (object as Pod) : [])),
        ...[...exempt].flatMap((root) => [...subMap(lastPods, root).values()]),
      ];
      for (const [root, streak] of streaks) {
        if (exempt.has(root) || streak.last.atUs - streak.sinceUs < OSCILLATION_US) continue;
        const why = pods.some((pod) => isDerivedFrom(ledger, streak.last, pod)) ? null : describe(streak.last);
        if (why !== null) return why;
      }
      return null;
    };
    return exemptions.with(["cronjobs", "pods"], { pending }, reasonOf);
  },
};

/** Whether the changed object lists or counts a pod, and so may change whenever that pod does. */
function isDerivedFrom(ledger: ClusterLedger, { resource, key, before, after }: Change, { metadata }: Pod): boolean {
  if (namespaceOf(key) !== metadata.namespace) return false;
  const object = after ?? before;
  if (resource === "poddisruptionbudgets")
    return selects((object as PodDisruptionBudget).spec.selector, metadata.labels);
  if (!resource.startsWith("endpoint")) return resource === "resourcequotas" || resource === "horizontalpodautoscalers";
  const service = resource === "endpoints" ? key : serviceOfSlice(object as EndpointSlice);
  const matchLabels = ledger.get<Service>("services", service)?.object.spec.selector;
  return selects(matchLabels && { matchLabels }, metadata.labels);
}

function fires({ object }: Stored): boolean {
  return (object as CronJob).spec.suspend !== true;
}

/** Whether a change is one of the periodic writes that go on in a converged cluster. */
export function isHeartbeat({ resource, before, after }: Change): boolean {
  if (HEARTBEATS.includes(resource)) return true;
  if (resource !== "nodes" || before === null || after === null) return false;
  return same((before as Node).spec, (after as Node).spec) && same(before.metadata.labels, after.metadata.labels);
}
