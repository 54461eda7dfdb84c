import { type ClockReading, type Machine, ModelBug, type ProcessId } from "../kernel/index.ts";
import { Api } from "../machinery/client/api.ts";
import { informer } from "../machinery/client/informer-spec.ts";
import { ApiClientTurn } from "../machinery/client/turn.ts";
import type { InformerSpec } from "../machinery/client/types.ts";
import type { EndpointSlice, Namespace, Service } from "../machinery/kinds/index.ts";

import { answerOf, type DnsView, SERVFAIL } from "./dns.ts";
import { dnsNote as note } from "./notes.ts";
import type { DnsMessage, DnsResult, DnsState, DnsTypes } from "./types.ts";

type DnsQuery = Extract<DnsMessage, { readonly kind: "dnsQuery" }>;

/** The informers of a DNS server (coredns plugin/kubernetes, controller.go). */
export const DNS_INFORMERS: readonly InformerSpec[] = [
  informer("services"),
  informer("endpointslices", ["byService"]),
  informer("namespaces"),
];

/** The working state of a DNS server during one step. */
class DnsTurn extends ApiClientTurn<DnsTypes> {
  constructor(clock: ClockReading, state: DnsState) {
    super(clock, copyOf(state), state.config.api);
  }
}

function copyOf({ config, api }: DnsState): DnsState {
  return { kind: "dns", config, api };
}

/** CoreDNS with its plugin `kubernetes`. It answers from its informers, which may be behind. */
export const dnsServer: Machine<DnsTypes> = {
  boot(_durable, config, reading) {
    const turn = new DnsTurn(reading, { kind: "dns", config, api: Api.boot(config.api, reading.now) });
    turn.api.start();
    return turn.end();
  },
  step(state, input) {
    const turn = new DnsTurn(input, state);
    if (turn.api.take(input) === null && input.kind === "receive") {
      const message = input.message as DnsMessage;
      if (message.kind === "dnsQuery") answer(turn, input.from, message);
    }
    return turn.end();
  },
  disk: { empty: null, write: nothingIsWritten, pieces: nothingIsWritten },
};

function nothingIsWritten(): never {
  throw new ModelBug("a DNS server writes nothing to disk");
}

function answer(turn: DnsTurn, client: ProcessId, { id, name, type }: DnsQuery): void {
  const { api, state } = turn;
  const result = api.synced ? answerOf(viewOf(api), state.config.domain, name, type) : SERVFAIL;
  turn.note(noteFor(api.synced, name, type, result));
  turn.send(client, { kind: "dnsAnswer", id, result });
}

function viewOf(api: Api<DnsTypes>): DnsView {
  return {
    hasNamespace: (name) => api.view<Namespace>("namespaces").get("", name) !== null,
    service: (namespace, name) => api.view<Service>("services").get(namespace, name),
    slices: (namespace, name) => api.view<EndpointSlice>("endpointslices").byIndex("byService", `${namespace}/${name}`),
    services: () => api.view<Service>("services").list(),
  };
}

function noteFor(isReady: boolean, name: string, type: string, { code, records }: DnsResult) {
  if (!isReady) return note.notReady;
  if (code !== "NOERROR") return note.noSuchName;
  const [first] = records;
  if (first === undefined) return note.noData;
  if (first.type === "CNAME") return note.external;
  if (type === "PTR") return note.reverse;
  if (name.includes(".pod.")) return note.pod;
  if (records.length > 1) return note.headless;
  return name.split(".svc.")[0]!.split(".").length > 2 ? note.endpoint : note.service;
}
