/**
 * Generates the client requests of a run. Requests make up a large part of a run's events, so only a few traffic plans
 * last until its end.
 */

import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { NetworkSystem, TrafficPlanSpec } from "../../cluster/scenario/network.ts";
import { sampleOf } from "../shared/draws.ts";
import { MANUAL_ADDRESSES, MANUAL_SERVICE } from "./manual-slices.ts";
import {
  externalTrafficPlans,
  type NetworkEpisodeContext,
  nodeTrafficPlans,
  type ServicePlan,
  type TrafficShape,
  trafficShape,
} from "./services.ts";

export type TrafficPlans = Pick<NetworkSystem["traffic"], "onNodes" | "outside">;

/** A traffic shape in which each request starts a new flow just after a one-second session affinity has expired. */
const PAST_AFFINITY: TrafficShape = { everyMs: 1200, perFlow: 1 };

type Lookup = Omit<Extract<TrafficPlanSpec["target"], { readonly kind: "lookup" }>, "kind">;

/**
 * Generates the traffic plans of a run. The clients on nodes and the external client each get one endless plan.
 * Additional short plans try other routes to the Services, and other kinds of DNS record.
 */
export function trafficFor(context: NetworkEpisodeContext): Arbitrary<TrafficPlans> {
  const { services, chaosMs } = context;
  const short = (times: number) => (plan: TrafficPlanSpec) => ({
    ...plan,
    times,
    everyMs: Math.max(500, Math.round(chaosMs / times)),
    requestsPerFlow: plan.protocol === "TCP" ? Math.min(2, plan.requestsPerFlow) : plan.requestsPerFlow,
  });
  const shapeFor = ({ affinitySeconds }: ServicePlan) =>
    affinitySeconds === 1 ? fc.constant(PAST_AFFINITY) : trafficShape;
  return fc.tuple(...services.map(shapeFor)).chain((shapes) => {
    const plansOf = (of: typeof nodeTrafficPlans, isFor = (_: ServicePlan) => true) =>
      services.flatMap((service, i) => (isFor(service) ? of(service, shapes[i]!) : []));
    // Only under the policy Local does a node treat its own clients differently from those outside.
    const fromNodes = [true, false].map((isLocal) =>
      sampleOf(
        plansOf(externalTrafficPlans, ({ externalLocal }) => externalLocal === isLocal),
        isLocal ? 4 : 1,
      ),
    );
    return fc
      .tuple(
        sampleOf(plansOf(nodeTrafficPlans), 3),
        fc.tuple(...fromNodes),
        sampleOf(plansOf(externalTrafficPlans), 5),
        sampleOf(lookupsFor(context), 8),
        sampleOf(oddLookupsFor(context), 6),
      )
      .map(([named, external, fromOutside, lookups, odd]) => ({
        onNodes: [...named.slice(0, 1), ...named.slice(1).map(short(8)), ...external.flat().map(short(4))],
        outside: [
          ...fromOutside.slice(0, 1),
          ...fromOutside.slice(1).map(short(14)),
          ...lookups.map(lookupPlan).map(short(6)),
          ...odd.map((lookup, i) => short(2)(lookupPlan(lookup, lookups.length + i))),
        ],
      }));
  });
}

function lookupPlan(lookup: Lookup, i: number): TrafficPlanSpec {
  return {
    name: `lookup ${i + 1}`,
    target: { kind: "lookup", ...lookup },
    protocol: "UDP",
    port: 53,
    // The first ones come before the server has its lists.
    startsAfterMs: 1 + i * 700,
    everyMs: 1000,
    times: 0,
    requestsPerFlow: 1,
  };
}

/**
 * Returns unusual DNS lookups: names that are spelled differently, that almost exist, or that are outside the cluster's
 * domain.
 */
function oddLookupsFor({ services, backends }: NetworkEpisodeContext): readonly Lookup[] {
  const [{ name }] = services as [ServicePlan];
  const inDomain = (type: Lookup["type"], fronts: readonly string[]) =>
    fronts.map((front): Lookup => ({ type, name: `${front}.cluster.local` }));
  return [
    ...inDomain("A", ["svc", "default.svc", `${name}.default.other`, `${name}.default.pod`, "10-0-0-1.x.default.pod"]),
    ...inDomain("A", [`a.b.host-0.${MANUAL_SERVICE}.default.svc`, `x.metrics-${backends[0]!.name}.default.svc`]),
    ...[name, MANUAL_SERVICE].flatMap((one) =>
      inDomain(
        "SRV",
        ["_udp._udp", "_tcp._udp", "_tcp.xtcp", "host-0"].map((front) => `${front}.${one}.default.svc`),
      ),
    ),
    ...inDomain("A", [`_tcp._tcp.${name}.default.svc`]),
    { type: "A", name: `${name.toUpperCase()}.default.svc.cluster.local.` },
    { type: "A", name: `${name}.default.svc.example.com` },
    { type: "PTR", name: "0.96.10.in-addr.arpa" },
  ];
}

function lookupsFor({ services, backends, podAddresses = [] }: NetworkEpisodeContext): readonly Lookup[] {
  const of = (type: Lookup["type"], name: string): Lookup => ({ type, name: `${name}.default.svc.cluster.local` });
  const reverse = (address: string): Lookup => ({
    type: "PTR",
    name: `${address.split(".").reverse().join(".")}.in-addr.arpa`,
  });
  const dashed = (address: string) => address.replaceAll(".", "-");
  const [{ name, index }] = services as [ServicePlan];
  const [pod = "10.244.0.2"] = podAddresses;
  const workload = backends.find(({ resource }) => resource === "statefulsets") ?? backends[0]!;
  return [
    ...[name, MANUAL_SERVICE].flatMap((one) => [of("SRV", one), of("SRV", `_tcp._tcp.${one}`), of("AAAA", one)]),
    of("A", MANUAL_SERVICE),
    of("A", `host-0.${MANUAL_SERVICE}`),
    of("A", `${dashed(MANUAL_ADDRESSES[1]!)}.${MANUAL_SERVICE}`),
    of("A", `${workload.name}-0.${workload.name}`),
    of("A", `metrics-${workload.name}`),
    reverse(MANUAL_ADDRESSES[0]!),
    reverse(pod),
    reverse(`10.96.0.${100 + index}`),
    { type: "A", name: `${dashed(pod)}.default.pod.cluster.local` },
    { type: "A", name: `${name}.nowhere.svc.cluster.local` },
  ];
}
