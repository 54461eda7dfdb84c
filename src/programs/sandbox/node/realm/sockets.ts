import { Handle } from "./handle.ts";
import type { Host, Later } from "./host.ts";

/** The network as one process sees it. */
export interface Network<Message> {
  /** The addresses of processes and services, by name. */
  readonly addresses: Readonly<Record<string, string>>;
  readonly names: ReadonlyMap<string, string>;
  /**
   * Returns the IP address for a host name, or undefined if the name is unknown. If the process has a gateway, which
   * receives the connections to all unknown hosts, every name has an address.
   */
  addressOf(name: string): string | undefined;
  /** The first few names for which `addressOf` had no address. A name with a dot is left out, as that of an outside API. */
  readonly unknownNames: ReadonlySet<string>;
  readonly later: Later;
  send(to: string, message: Message): void;
}

const UNKNOWN_NAMES_MAX = 3;

export const FIRST_EPHEMERAL_PORT = 32_768;

/** The key in `services` for the hosts whose ports a program also finds on `localhost`. */
export const LOCAL_PEERS = "localhost:peers";

/** The address of a peer that has none of its own, such as an API server that calls a webhook. */
export const UNNAMED_PEER = "10.0.1.1";

/** The flag of `bind6` for both protocols. */
export const IPV6_ONLY = 1;
const MAPPED = "::ffff:";

export const isLoopback = (address: string) => address.startsWith("127.") || address === "::1";
export const isWildcard = (address: string) => address === "0.0.0.0" || address === "::";
export const isIpv6 = (address: string) => address.includes(":");
const loopbackLike = (address: string) => (isIpv6(address) ? "::1" : "127.0.0.1");

/** Converts a port as Node's C++ does. Its JavaScript may pass on what the program has given, such as a text. */
export const toPort = (given: number) => given & 0xffff;

/** Returns the IPv4 address for one that is mapped into IPv6, and the short form of the special IPv6 addresses. */
export function plainAddress(address: string): string {
  if (!isIpv6(address)) return address;
  if (/^::ffff:\d+\./i.test(address)) return address.slice(MAPPED.length);
  return address.replace(/^[0:]+(?=1?$)/, "::");
}

/** Returns the address that a packet reaches. On Linux, a wildcard stands for this host. */
export function destinationOf(given: string): string {
  const address = plainAddress(given);
  return isWildcard(address) ? loopbackLike(address) : address;
}

/** Returns the address from which a socket sends to a destination. */
export function sourceOf({ address }: SocketHandle, destination: string, ofHost: string): string {
  if (address !== undefined && !isWildcard(address)) return address;
  return isLoopback(destination) ? loopbackLike(destination) : ofHost;
}

/** Describes an address as a socket reports it. A socket of IPv6 maps the addresses of IPv4 (ipv6(7)). */
export function describeAddress(address: string, port: number, isOfIpv6 = false) {
  const shown = isOfIpv6 && !isIpv6(address) ? MAPPED + address : address;
  return { address: shown, family: isIpv6(shown) ? "IPv6" : "IPv4", port };
}

/** Implements `os.networkInterfaces`. A host has IPv6 only on its loopback interface. */
export function listInterfaces(address: string | undefined): object {
  const internal = { mac: "00:00:00:00:00:00", internal: true };
  const lo = [
    { address: "127.0.0.1", netmask: "255.0.0.0", family: "IPv4", ...internal, cidr: "127.0.0.1/8" },
    { address: "::1", netmask: `${"ffff:".repeat(7)}ffff`, family: "IPv6", ...internal, cidr: "::1/128", scopeid: 0 },
  ];
  if (address === undefined) return { lo };
  const mac = `02:42:${address
    .split(".")
    .map((byte) => Number(byte).toString(16).padStart(2, "0"))
    .join(":")}`;
  return {
    lo,
    eth0: [{ address, netmask: "255.255.255.0", family: "IPv4", mac, internal: false, cidr: `${address}/24` }],
  };
}

/** The hosts for which a process's sockets have the limits of real ones. A model, such as the API server, is not among them. */
export interface SocketPeers {
  /** The hosts that run programs. A connection with one of them has limited buffers. */
  readonly programs: readonly string[];
  /** The hosts whose packets to this host's own address do not reach a socket on a loopback address. */
  readonly remote: readonly string[];
}

/** Whether a socket's address hides it from a packet that `sender` has sent to the host's own address. */
export function isHiddenFrom(sender: string, { address = "" }: SocketHandle, peers: SocketPeers | undefined): boolean {
  return isLoopback(address) && peers?.remote.includes(sender) === true;
}

export function assignAddresses(
  host: Pick<Host, "peers" | "services" | "gateway">,
): Omit<Network<never>, "later" | "send"> {
  const { peers, services, gateway } = host;
  const inSubnet = (names: readonly string[], subnet: string) => names.map((name, i) => [name, `${subnet}.${i + 1}`]);
  // Behind a gateway, 10.96.0.0/12 belongs to the Services of a cluster, and the sample objects often use 10.0.0.0/24.
  const [ofPeers, ofServices] = gateway === undefined ? ["10.0.0", "10.96.0"] : ["10.93.0", "10.95.0"];
  const all = [...inSubnet(peers, ofPeers), ...inSubnet(Object.keys(services), ofServices)] as [string, string][];
  const known = new Map(all);
  const names = new Map(all.map(([name, address]) => [address, name]));
  const unknownNames = new Set<string>();
  function addressOf(name: string) {
    if (name.toLowerCase() === "localhost") return "127.0.0.1";
    if (/^[\d.]+$/.test(name)) return name;
    if (gateway !== undefined && !known.has(name)) {
      known.set(name, `10.94.${known.size >> 8}.${known.size & 255}`);
      names.set(known.get(name)!, name);
    }
    const address = known.get(name) ?? known.get(name.toLowerCase());
    if (address === undefined && /^[^.]+$/.test(name) && unknownNames.size < UNKNOWN_NAMES_MAX) unknownNames.add(name);
    return address;
  }
  return { addresses: Object.fromEntries(all), names, addressOf, unknownNames };
}

/** The methods that Node's handles for TCP and UDP have in common. */
export abstract class SocketHandle extends Handle {
  declare address?: string;
  declare port: number;
  declare isIpv6Only?: boolean;

  abstract bind(address: string, port: number, flags?: number): number;
  abstract connect(...args: unknown[]): number;
  // For UDP, Node overwrites a handle's `bind` and `connect` with these two.
  bind6(address: string, port: number, flags = 0): number {
    if (flags & IPV6_ONLY) this.isIpv6Only = true;
    return Object.getPrototypeOf(this).bind.call(this, plainAddress(address), port, flags);
  }
  connect6(...args: unknown[]): number {
    return Object.getPrototypeOf(this).connect.apply(this, args);
  }
  /** Whether the socket's address covers the destination of a packet. */
  isAt(destination: string): boolean {
    const { address = "0.0.0.0" } = this;
    if (!isWildcard(address)) return address === destination;
    return isIpv6(destination) ? isIpv6(address) : !this.isIpv6Only;
  }
}
