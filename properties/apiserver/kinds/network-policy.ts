/**
 * The validation and defaulting rules for NetworkPolicies (kubernetes pkg/apis/networking/validation, v1/defaults.go).
 */

import { briefly, extended, type KindRules, list, object, rule, withDefault } from "./shape.ts";
import {
  atMost,
  block,
  needing,
  oneOf,
  portNumber,
  portOrName,
  protocol,
  sizeOf,
  someSelector,
  statedIn,
  subdomain,
  withSpec,
} from "./values.ts";

const port = object(
  { port: 80 },
  {
    protocol: withDefault(protocol, "TCP"),
    port: portOrName,
    endPort: briefly({ ...portNumber, sample: 80 }, 79, 65_535, 65_536),
  },
  rule(
    "must begin a range with a number up to its end",
    ({ port, endPort }) => endPort === undefined || (typeof port === "number" && port <= endPort),
    ...[null, "http"].map((port) => ({ port, endPort: 80 })),
  ),
);

/** The leading bits that the addresses of an IPv4 block share. */
function prefixOf(cidr: string): string {
  const [address = "", length] = cidr.split("/");
  return address
    .split(".")
    .map((part) => Number(part).toString(2).padStart(8, "0"))
    .join("")
    .slice(0, Number(length));
}

const ipBlock = needing(
  { cidr: block.sample },
  { cidr: block, except: list(briefly(block, "a")) },
  rule(
    "must except only smaller blocks inside it",
    ({ cidr, except = [] }) =>
      cidr.includes(":") || except.every((one: string) => one !== cidr && prefixOf(one).startsWith(prefixOf(cidr))),
    ...["192.0.2.128/25", "192.0.3.0/25", "192.0.2.0/23"].map((one) => ({ except: [one] })),
  ),
);

const peer = object(
  {},
  { podSelector: someSelector, namespaceSelector: someSelector, ipBlock },
  rule(
    "must have either selectors or a block",
    (one) => statedIn(one, ["podSelector", "namespaceSelector"]) > 0 !== (one.ipBlock !== undefined),
    { podSelector: {}, namespaceSelector: {} },
    ...["podSelector", "namespaceSelector"].map((name) => ({ [name]: {}, ipBlock: ipBlock.sample })),
  ),
);

export const NETWORK_POLICY: KindRules = {
  apiVersion: "networking.k8s.io/v1",
  kind: "NetworkPolicy",
  shape: withSpec(
    subdomain,
    extended(
      object(
        { podSelector: someSelector.sample },
        {
          podSelector: extended(someSelector),
          ingress: list(object({}, { ports: list(port), from: list(peer) })),
          egress: list(
            object({}, { ports: list(briefly(port, { port: 0 })), to: list(briefly(peer, { podSelector: {} })) }),
          ),
          policyTypes: withDefault(
            list(
              oneOf("Egress", "Ingress"),
              atMost(2, () => "Ingress"),
            ),
            ({ egress }) => (sizeOf(egress) > 0 ? ["Ingress", "Egress"] : ["Ingress"]),
          ),
        },
      ),
    ),
  ),
};
