import { bytesOf, type Host } from "./host.ts";
import { FIRST_EPHEMERAL_PORT, isHiddenFrom, isLoopback, LOCAL_PEERS, type Network, SocketHandle } from "./sockets.ts";

export interface Datagram {
  readonly kind: "datagram";
  readonly port: number;
  readonly from: number;
  readonly text: string;
  readonly group?: string;
}

/** Replaces Node's binding to UDP. A datagram may be lost, arrive twice, or overtake an earlier one. */
export function createUdp(
  { id, services, socketPeers, uv: UV }: Host,
  { addresses, names, later, send }: Network<Datagram>,
) {
  /** The largest payload of a datagram. */
  const BYTES_MAX = 65_507;
  /** Sockets by port. */
  const bound = new Map<number, UDP>();
  let ports = FIRST_EPHEMERAL_PORT;

  const isMulticast = (address: string) => /^(22[4-9]|23\d)\./.test(address);
  const isBroadcast = (address: string) => /(^|\.)255$/.test(address);

  /** The hosts that get what is sent to an address. */
  function receivers({ address, port }: { readonly address: string; readonly port: number }) {
    if (isLoopback(address)) return (bound.has(port) ? undefined : services[LOCAL_PEERS]) ?? [id];
    if (isMulticast(address) || isBroadcast(address)) return Object.keys(addresses);
    const name = names.get(address);
    return name === undefined ? [] : [name];
  }

  class UDP extends SocketHandle {
    groups = new Set<string>();
    isReceiving = false;
    declare peer?: { readonly address: string; readonly port: number } | undefined;
    declare onmessage: (length: number, handle: UDP, bytes: Buffer, sender: object) => void;

    bind(address: string, port: number) {
      this.address = address;
      this.port = port || ++ports;
      if (bound.has(this.port)) return UV.UV_EADDRINUSE;
      bound.set(this.port, this);
      return 0;
    }
    connect(address: string, port: number) {
      this.peer = { address, port };
      return 0;
    }
    disconnect() {
      this.peer = undefined;
      return 0;
    }
    getsockname(to: object) {
      Object.assign(to, { address: this.address, family: "IPv4", port: this.port });
      return 0;
    }
    getpeername(to: object) {
      Object.assign(to, { address: this.peer?.address, family: "IPv4", port: this.peer?.port });
      return this.peer ? 0 : UV.UV_ENOTCONN;
    }
    /**
     * Sends a datagram. A connected socket passes no address. Returns the number of bytes plus one, which tells Node
     * that the send has completed and no callback will follow.
     */
    send(_request: object, list: readonly Buffer[], _length: number, port: number, address?: unknown) {
      const bytes = list.length === 1 ? list[0] : Buffer.concat(list);
      if (bytes.byteLength > BYTES_MAX) return UV.UV_EMSGSIZE;
      const to = typeof address === "string" ? { address, port } : this.peer!;
      const text = bytesOf(bytes).toString("latin1");
      const group = isMulticast(to.address) ? { group: to.address } : {};
      for (const name of receivers(to))
        send(name, { kind: "datagram", port: to.port, from: this.port, text, ...group });
      return bytes.byteLength + 1;
    }
    send6(...args: Parameters<UDP["send"]>) {
      return this.send(...args);
    }
    recvStart() {
      this.isReceiving = true;
      return 0;
    }
    recvStop() {
      this.isReceiving = false;
      return 0;
    }
    addMembership(group: string) {
      this.groups.add(group);
      return 0;
    }
    dropMembership(group: string) {
      return this.groups.delete(group) ? 0 : UV.UV_EADDRNOTAVAIL;
    }
    bufferSize() {
      return 212_992;
    }
    close(done?: () => void) {
      if (bound.get(this.port) === this) bound.delete(this.port);
      this.isReceiving = false;
      if (done) later(() => done.call(this));
    }
  }

  return {
    /** Delivers a datagram to the socket on its port. If no socket accepts it, the datagram is dropped silently. */
    receive(sender: string, { port, from, text, group }: Datagram) {
      const socket = bound.get(port);
      if (socket === undefined || !socket.isReceiving || (group !== undefined && !socket.groups.has(group))) return;
      if (sender !== id && isHiddenFrom(sender, socket, socketPeers)) return;
      const { peer } = socket;
      if (peer !== undefined && (peer.port !== from || names.get(peer.address) !== sender)) return;
      const bytes = Buffer.from(text, "latin1");
      const address = sender === id ? "127.0.0.1" : addresses[sender];
      socket.onmessage(bytes.length, socket, bytes, { address, family: "IPv4", port: from });
    },
    /** Whether a socket keeps the event loop alive. */
    isAlive: () => [...bound.values()].some((socket) => socket.isReceiving && socket.hasRef()),
    binding: { UDP, SendWrap: class SendWrap {}, constants: { UV_UDP_IPV6ONLY: 1, UV_UDP_REUSEADDR: 4 } },
  };
}
