import { defineNote as define, noteNames } from "../kernel/index.ts";

/**
 * The named observations (notes) that the simulated DNS server emits to record how it handled a query. Coverage reports
 * count them.
 */
export const dnsNote = {
  notReady: define("dns/not-ready"),
  service: define("dns/service"),
  headless: define("dns/headless"),
  endpoint: define("dns/endpoint"),
  external: define("dns/external-name"),
  pod: define("dns/pod"),
  reverse: define("dns/reverse"),
  noSuchName: define("dns/no-such-name"),
  noData: define("dns/no-such-type"),
} as const;

/**
 * The named observations (notes) that the simulated client of Services emits to record what happened to its requests.
 * Coverage reports count them.
 */
export const clientNote = {
  answered: define("traffic/answered"),
  refused: define("traffic/refused"),
  reset: define("traffic/reset"),
  timedOut: define("traffic/timed-out"),
  noSuchName: define("traffic/no-such-name"),
  late: define("traffic/late-answer"),
  reused: define("traffic/flow-used-again"),
  busy: define("traffic/skipped-one-is-under-way"),
} as const;

export const DNS_NOTES: readonly string[] = noteNames(dnsNote);
export const TRAFFIC_CLIENT_NOTES: readonly string[] = noteNames(clientNote);
