// Takes the place of Node's binding to UDP. What is sent may be lost, arrive twice, or overtake what was sent before.
({ id, addresses, errorCodes: UV, later, send }) => {
  const FIRST_OWN_PORT = 32_768;
  /** The largest payload of a datagram. */
  const BYTES_MAX = 65_507;
  const nameOf = new Map(Object.entries(addresses).map(([name, address]) => [address, name]));
  /** Sockets by port. */
  const bound = new Map();
  let ports = FIRST_OWN_PORT;

  const isMulticast = (address) => /^(22[4-9]|23\d)\./.test(address);
  const isBroadcast = (address) => /(^|\.)255$/.test(address);

  /** The hosts that get what is sent to an address. */
  function receivers(address) {
    if (address === "127.0.0.1" || address === "::1") return [id];
    if (isMulticast(address) || isBroadcast(address)) return Object.keys(addresses);
    const name = nameOf.get(address);
    return name === undefined ? [] : [name];
  }

  class UDP {
    groups = new Set();
    isReceiving = false;

    getAsyncId() {
      return 1;
    }
    ref() {}
    unref() {}
    hasRef() {
      return true;
    }
    bind(address, port) {
      this.address = address;
      this.port = port || ++ports;
      if (bound.has(this.port)) return UV.UV_EADDRINUSE;
      bound.set(this.port, this);
      return 0;
    }
    bind6(address, port) {
      return this.bind(address, port);
    }
    connect(address, port) {
      this.peer = { address, port };
      return 0;
    }
    connect6(address, port) {
      return this.connect(address, port);
    }
    disconnect() {
      this.peer = undefined;
      return 0;
    }
    getsockname(to) {
      Object.assign(to, { address: this.address, family: "IPv4", port: this.port });
      return 0;
    }
    getpeername(to) {
      Object.assign(to, { address: this.peer?.address, family: "IPv4", port: this.peer?.port });
      return this.peer ? 0 : UV.UV_ENOTCONN;
    }
    /** A connected socket names no receiver. Returns one more than the number of bytes: Node then asks for no answer. */
    send(_request, list, _length, port, address) {
      const bytes = list.length === 1 ? list[0] : Buffer.concat(list);
      if (bytes.byteLength > BYTES_MAX) return UV.UV_EMSGSIZE;
      const to = typeof address === "string" ? { address, port } : this.peer;
      const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1");
      const group = isMulticast(to.address) ? { group: to.address } : {};
      for (const name of receivers(to.address))
        send(name, { kind: "datagram", port: to.port, from: this.port, text, ...group });
      return bytes.byteLength + 1;
    }
    send6(...args) {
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
    addMembership(group) {
      this.groups.add(group);
      return 0;
    }
    dropMembership(group) {
      return this.groups.delete(group) ? 0 : UV.UV_EADDRNOTAVAIL;
    }
    setBroadcast() {
      return 0;
    }
    setTTL() {
      return 0;
    }
    setMulticastTTL() {
      return 0;
    }
    setMulticastLoopback() {
      return 0;
    }
    setMulticastInterface() {
      return 0;
    }
    bufferSize() {
      return 212_992;
    }
    getSendQueueSize() {
      return 0;
    }
    getSendQueueCount() {
      return 0;
    }
    close(done) {
      if (bound.get(this.port) === this) bound.delete(this.port);
      this.isReceiving = false;
      if (done) later(() => done.call(this));
    }
  }

  return {
    /** Nobody is told of a datagram that no socket takes. */
    receive(sender, { port, from, text, group }) {
      const socket = bound.get(port);
      if (socket === undefined || !socket.isReceiving || (group !== undefined && !socket.groups.has(group))) return;
      const { peer } = socket;
      if (peer !== undefined && (peer.port !== from || nameOf.get(peer.address) !== sender)) return;
      const bytes = Buffer.from(text, "latin1");
      const address = sender === id ? "127.0.0.1" : addresses[sender];
      socket.onmessage(bytes.length, socket, bytes, { address, family: "IPv4", port: from });
    },
    binding: { UDP, SendWrap: class SendWrap {}, constants: { UV_UDP_IPV6ONLY: 1, UV_UDP_REUSEADDR: 4 } },
  };
};
