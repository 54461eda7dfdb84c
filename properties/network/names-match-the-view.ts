import type { EndpointSlice, Namespace, Service } from "../../models/machinery/kinds/index.ts";
import type { DnsResult, DnsState, DnsType } from "../../models/network/types.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { serviceOfSlice } from "../cluster/address-rows.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { keyOf } from "../cluster/objects.ts";
import { View } from "../cluster/view.ts";
import { auditSteps } from "./steps.ts";

/**
 * Checks that a DNS server answers with the records that its caches call for. A server that has not completed its
 * initial lists answers SERVFAIL, which resolvers do not cache.
 */
export const namesMatchTheView: ClusterProperty = {
  id: "network/names-match-the-view",
  kind: "always",
  components: "cluster",
  summary: "The DNS server answers each query with exactly the A, SRV, CNAME and PTR records that its caches call for.",
  source: "kubernetes/dns docs/specification.md, 2.3 to 2.5; RFC 2308",
  monitor(context) {
    let built: { readonly informers: unknown; readonly zone: Zone } | null = null;
    return auditSteps(context, ["dnsQuery"], ({ before, input, sent: [answer] }) => {
      if (before.kind !== "dns" || input.kind !== "receive" || input.message.kind !== "dnsQuery") return null;
      const { informers } = before.api;
      if (built?.informers !== informers) built = { informers, zone: zoneOf(before) };
      const { name, type } = input.message;
      const given = answer?.message.kind === "dnsAnswer" ? describe(answer.message.result) : "nothing";
      const allowed = allowedAnswers(before, built.zone, name.toLowerCase().replace(/\.$/, ""), type);
      return allowed.includes(given)
        ? null
        : `answers ${type} ${name} with the wrong ${describeMismatch("records", allowed[0], given)}`;
    });
  },
};

/** The records of each name, as type and value. */
type Zone = Map<string, Set<string>>;

function describe({ code, records }: DnsResult): string {
  return [code, ...[...new Set(records.map(({ type, value }) => `${type} ${value}`))].sort()].join(", ");
}

function allowedAnswers({ api, config: { domain } }: DnsState, zone: Zone, name: string, type: DnsType): string[] {
  const isOwn = type === "PTR" ? /^(\d+\.){4}in-addr\.arpa$/.test(name) : name.endsWith(`.${domain}`);
  if (!isOwn || api.informers.some(({ synced }) => !synced)) return ["SERVFAIL"];
  const [, address, namespace] = /^(\d+-\d+-\d+-\d+)\.([^.]+)\.pod\./.exec(name) ?? [];
  const isPod = address !== undefined && zone.has(`${namespace}.svc.${domain}`);
  const records = isPod ? [`A ${address.replaceAll("-", ".")}`] : zone.get(name);
  if (records === undefined) return ["NXDOMAIN"];
  const wanted = [...records].filter((record) => [type, "CNAME"].includes(record.split(" ")[0]!)).sort();
  // A service without ports has no SRV records, and the specification does not say how that is answered.
  return wanted.length === 0 && type === "SRV" ? ["NOERROR", "NXDOMAIN"] : [["NOERROR", ...wanted].join(", ")];
}

function zoneOf({ api, config: { domain } }: DnsState): Zone {
  const view = new View(api.informers);
  const zone: Zone = new Map();
  for (const { metadata } of view.all<Namespace>("namespaces")) zone.set(`${metadata.name}.svc.${domain}`, new Set());
  const services = view.all<Service>("services");
  const slices = view.all<EndpointSlice>("endpointslices");
  const ofServices = new Set(services.map(({ spec }) => reversed(spec.clusterIP ?? "")));
  for (const service of services) {
    const parent = `${service.metadata.namespace}.svc.${domain}`;
    const name = `${service.metadata.name}.${parent}`;
    const own = slices.filter((slice) => serviceOfSlice(slice) === keyOf(service));
    const ofEndpoints = endpointRecords(service, name, own).filter(([one]) => !ofServices.has(one));
    for (const [one, record] of [...serviceRecords(service, name), ...ofEndpoints]) {
      const isServed = zone.has(parent) && (service.spec.type !== "ExternalName" || record.startsWith("CNAME"));
      if (isServed || record.startsWith("PTR")) zone.set(one, (zone.get(one) ?? new Set()).add(record));
    }
  }
  return zone;
}

type Records = readonly (readonly [name: string, record: string])[];

function serviceRecords({ spec: { type, externalName, clusterIP = "None", ports } }: Service, name: string): Records {
  if (type === "ExternalName") return [[name, `CNAME ${externalName}`]];
  if (clusterIP === "None") return [];
  return [[name, `A ${clusterIP}`], [reversed(clusterIP), `PTR ${name}`], ...portRecords(ports, name, name)];
}

/**
 * Returns the DNS records for the endpoints of a service. Each ready endpoint has a name of its own; for a headless
 * service, its address is also a record of the service's name.
 */
function endpointRecords({ spec }: Service, name: string, slices: readonly EndpointSlice[]): Records {
  return slices.flatMap(({ endpoints, ports }) =>
    (endpoints ?? []).flatMap(({ addresses: [address = ""], conditions, hostname }): Records => {
      if (conditions?.ready === false) return [];
      const host = `${hostname || address.replace(/[.:]/g, "-")}.${name}`;
      const record = `${address.includes(":") ? "AAAA" : "A"} ${address}`;
      const ofService: Records = spec.clusterIP === "None" ? [[name, record], ...portRecords(ports, name, host)] : [];
      return [[host, record], [reversed(address), `PTR ${host}`], ...ofService];
    }),
  );
}

function portRecords(ports: EndpointSlice["ports"], service: string, host: string): Records {
  return (ports ?? []).flatMap(({ name = "", protocol = "TCP", port }) => {
    const names = port === undefined ? [] : [service, `_${name}._${protocol.toLowerCase()}.${service}`];
    return names.map((one) => [one, `SRV 0 100 ${port} ${host}`] as const);
  });
}

function reversed(address: string): string {
  return `${address.split(".").reverse().join(".")}.in-addr.arpa`;
}
