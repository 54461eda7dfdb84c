import type { Endpoints, Pod, Service } from "../../models/machinery/kinds/index.ts";
import {
  ENDPOINTS_MANAGED_BY_LABEL,
  HEADLESS_LABEL,
  OVER_CAPACITY_ANNOTATION,
} from "../../models/machinery/well-known.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { rowsOf, rowsOfEndpoints, wrongRow } from "../cluster/address-rows.ts";
import { keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting, isReady, keyOf, same } from "../cluster/objects.ts";
import type { View } from "../cluster/view.ts";
import { eachSession } from "../controllers/leaders.ts";
import { expectInTime } from "../workloads/lifecycle/expected-actions.ts";
import { hasSlices, podsBehind, portsFor } from "./wanted-endpoints.ts";

const CONTROLLER = "endpoints";

/**
 * Checks that the Endpoints controller writes the Endpoints that its caches call for. The controller does not react to
 * updates of Endpoints, so after such an update a write is expected only when the wanted content changes again.
 */
export const endpointsMatchTheView: ClusterProperty = {
  id: "network/endpoints-match-the-view",
  kind: "always",
  components: ["endpoints"],
  summary:
    "Endpoints are written exactly when a service or its pods change, with the addresses, ports and labels that the controller's caches call for.",
  source:
    "kubernetes concepts, Service: Endpoints, Over-capacity endpoints; pkg/controller/endpoint/endpoints_controller.go, syncService, truncateEndpoints",
  monitor: eachSession((session) => {
    if (session.controller(CONTROLLER) === undefined) return;
    const addressesMax = session.setting(CONTROLLER, "addressesMax", 1000);
    session.checkRequests(CONTROLLER, (request, { view }) => {
      const isWrite = request.verb === "create" || request.verb === "update";
      const key = isWrite ? keyOf(request.object) : keyOfRequest(request);
      const service = view.get<Service>("services", key);
      if (!isWrite)
        return service === undefined ? null : `${request.verb}s the Endpoints of service ${key}, which exists`;
      if (service === undefined || !hasSlices(service)) return `writes the Endpoints ${key}, which are not its own`;
      const written = request.object as Endpoints;
      const cached = view.get<Endpoints>("endpoints", key);
      const wrong = wrongEndpoints(written, wantedFor(view, service), addressesMax);
      if (wrong !== null) return `writes an Endpoints object ${key} that ${wrong}`;
      return cached && same(contentOf(cached), contentOf(written)) ? `writes the unchanged Endpoints ${key}` : null;
    });
    /** For each service, the content that its Endpoints should have had when the controller last saw them change. */
    const settled = new Map<string, Wanted>();
    session.onSeen("endpoints", (key, _before, after) => {
      const service = session.view.get<Service>("services", key);
      if (after === undefined || service === undefined) settled.delete(key);
      else settled.set(key, wantedFor(session.view, service));
    });
    expectInTime(session, CONTROLLER, ["services", "pods", "endpoints"], function* () {
      const { view, ledger } = session;
      for (const service of view.all<Service>("services").filter(hasSlices)) {
        const key = keyOf(service);
        const wanted = wantedFor(view, service);
        const namespace = ledger.get("namespaces", service.metadata.namespace ?? "")?.object;
        if (same(settled.get(key), wanted) || (namespace && isDeleting(namespace))) continue;
        const present = view.get<Endpoints>("endpoints", key);
        const wrong = present === undefined ? "is missing" : wrongEndpoints(present, wanted, addressesMax);
        if (wrong === null) continue;
        const withinUs = session.setting(CONTROLLER, "updatesBatchUs", 0);
        yield {
          what: `written the Endpoints object ${key}, which ${wrong}`,
          version: JSON.stringify(wanted),
          withinUs,
        };
      }
    });
  }),
};

interface Wanted {
  readonly labels: object;
  /**
   * The pods that should appear in the Endpoints object, each with its readiness and one text (row) for each of its
   * address and port pairs.
   */
  readonly pods: readonly { readonly isReady: boolean; readonly rows: readonly string[] }[];
}

function contentOf(endpoints: Endpoints): unknown {
  const { labels, annotations } = endpoints.metadata;
  return [labels, annotations?.[OVER_CAPACITY_ANNOTATION] ?? "", rowsOfEndpoints(endpoints).toSorted()];
}

function wantedFor(view: View, service: Service): Wanted {
  const { publishNotReadyAddresses = false, clusterIP, ports: declared = [] } = service.spec;
  const { [HEADLESS_LABEL]: _, ...own } = service.metadata.labels ?? {};
  const headless = clusterIP === "None" ? { [HEADLESS_LABEL]: "" } : {};
  const pods = podsBehind(view, service).flatMap((pod) => {
    const ports = portsFor(service, pod);
    if (isDeleting(pod) && !publishNotReadyAddresses) return [];
    if (ports.length === 0 && (declared.length > 0 || clusterIP !== "None")) return [];
    const ready = publishNotReadyAddresses || isReady(pod);
    return { isReady: ready, rows: rowsOf(addressOf(service, pod), ready, ports) };
  });
  return { labels: { ...own, ...headless, [ENDPOINTS_MANAGED_BY_LABEL]: "endpoint-controller" }, pods };
}

function addressOf(service: Service, { metadata: { name, namespace = "", uid = "" }, spec, status }: Pod) {
  return {
    ip: status?.podIP ?? "",
    nodeName: spec.nodeName ?? "",
    hostname: spec.subdomain === service.metadata.name ? (spec.hostname ?? "") : "",
    targetRef: { kind: "Pod", namespace, name, uid },
  };
}

/**
 * Describes what is wrong with an Endpoints object, or returns null. If there are more than `addressesMax` pods, any of
 * them may be omitted, but a ready pod must not be omitted in favour of an unready one.
 */
function wrongEndpoints(endpoints: Endpoints, { labels, pods }: Wanted, addressesMax: number): string | null {
  if (!same(endpoints.metadata.labels, labels))
    return `has the wrong ${describeMismatch("labels", labels, endpoints.metadata.labels)}`;
  const isOver = pods.length > addressesMax;
  if (endpoints.metadata.annotations?.[OVER_CAPACITY_ANNOTATION] !== (isOver ? "truncated" : undefined))
    return isOver ? "is not marked as truncated" : "is marked as truncated";
  const actual = rowsOfEndpoints(endpoints);
  const kept = isOver ? pods.filter(({ rows }) => actual.includes(rows[0]!)) : pods;
  if (isOver && kept.length !== addressesMax)
    return `has the wrong ${describeMismatch("number of pods", addressesMax, kept.length)}`;
  if (kept.some((pod) => !pod.isReady) && pods.some((pod) => pod.isReady && !kept.includes(pod)))
    return "leaves out a ready pod for one that is not ready";
  return wrongRow(
    actual,
    kept.flatMap(({ rows }) => rows),
  );
}
