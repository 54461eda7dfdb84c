import type { Service } from "../../models/machinery/kinds/index.ts";
import type { TrafficClientState, TrafficPlan, TrafficResult } from "../../models/network/types.ts";
import type { ClusterContext, ClusterProperty } from "../cluster/cluster-property.ts";
import { type SliceLedger, sliceLedgerOf } from "./slices.ts";
import { isGuarded, isLocalOnly, isReadyEndpoint, isRouted, serviceOfPlan } from "./targets.ts";

/**
 * How many of a client's latest requests to a service must have been answered for the service to count as reachable
 * again.
 */
const ANSWERS = 3;

/**
 * Checks that the clients of a service with a ready endpoint are eventually answered. A service is exempt if one of its
 * ready endpoints cannot answer, because no route leads to it or it is not serving.
 */
export const servicesAnswer: ClusterProperty = {
  id: "network/services-answer",
  kind: "eventually",
  components: "cluster",
  summary: "Clients of a service with a ready endpoint are answered by one of its pods, over TCP and UDP.",
  source: "kubernetes, Virtual IPs and Service Proxies; kubernetes#48370, #105657, #19029",
  monitor(context) {
    const slices = sliceLedgerOf(context);
    return slices.ledger.with({
      pending() {
        for (const { id, status, state } of context.processes) {
          if (status !== "up" || state?.kind !== "trafficClient" || !hasProxies(context, state)) continue;
          for (const plan of state.config.plans) {
            const why = whyNot(slices, state, plan);
            if (why !== null) return `${id}: ${why}`;
          }
        }
        return null;
      },
      exemptions() {
        const plans = context.processes.flatMap(({ state }) =>
          state?.kind === "trafficClient" ? state.config.plans : [],
        );
        const services = new Set(plans.flatMap((plan) => serviceOfPlan(slices.ledger, plan) ?? []));
        return [...services].flatMap((service) => {
          const reason = whyExempt(slices, service);
          return reason === null ? [] : { object: `Service ${service}`, reason };
        });
      },
    });
  },
};

/** Whether all proxies of a client are up. Its requests fail if one stays down. */
function hasProxies({ processes }: ClusterContext, { config }: TrafficClientState): boolean {
  return config.networks.every((proxy) => processes.some(({ id, status }) => id === proxy.id && status === "up"));
}

/**
 * Returns why a service need not answer, or null: no route leads to a ready endpoint, or `publishNotReadyAddresses`
 * lists a pod as ready although none of its containers may be running.
 */
function whyExempt(slices: SliceLedger, service: string): string | null {
  const ready = slices.endpointsOf(service).filter(isReadyEndpoint);
  if (!ready.every((endpoint) => isRouted(slices.ledger, endpoint))) return "no route leads to an endpoint";
  const isPublished = slices.ledger.get<Service>("services", service)?.object.spec.publishNotReadyAddresses === true;
  return isPublished && ready.some(({ conditions }) => conditions?.serving === false)
    ? "a service publishes a pod that is not ready"
    : null;
}

function whyNot(slices: SliceLedger, { results }: TrafficClientState, plan: TrafficPlan): string | null {
  const service = serviceOfPlan(slices.ledger, plan);
  if (service === null || plan.times > 0) return null;
  const endpoints = slices.endpointsOf(service);
  const isReachable = endpoints.some(isReadyEndpoint) && whyExempt(slices, service) === null;
  const { ledger } = slices;
  if (!isReachable || isLocalOnly(ledger, service, plan) || isGuarded(ledger, service, plan)) return null;
  const last = results.filter((result) => result.plan === plan.name).slice(-ANSWERS);
  const bad = last.find(({ outcome }) => outcome !== "answered");
  if (bad !== undefined) return `request ${bad.number} of ${plan.name} to ${service} ended as ${bad.outcome}`;
  const pods = new Set(endpoints.map(({ targetRef }) => targetRef?.uid ?? ""));
  const isHeadless = ledger.get<Service>("services", service)?.object.spec.clusterIP === "None";
  const wrong = last.find((result) => !pods.has(result.pod) && !isOld(result, results, isHeadless));
  if (wrong !== undefined)
    return `request ${wrong.number} of ${wrong.plan} was answered by pod ${wrong.pod}, which is not an endpoint of ${service}`;
  return last.length < ANSWERS ? `${plan.name} has only ${last.length} results` : null;
}

/**
 * Whether a request reused the connection of an earlier request. Such a connection keeps its endpoint whatever happens
 * to the service. Datagrams from a reused port to a headless service count too: they have a pod's address as
 * destination, and no proxy changes that.
 */
function isOld({ tuple, number }: TrafficResult, results: readonly TrafficResult[], isHeadless: boolean): boolean {
  return (
    (tuple.protocol === "TCP" || isHeadless) &&
    results.some((other) => other.number < number && other.tuple.sourcePort === tuple.sourcePort)
  );
}
