// Takes the place of Node's binding to TCP. `net` and `http` above it are Node's own.
//
// The simulator delivers messages in order, and sends again what is lost. So there are no acknowledgements and no timers here.
({ id, addresses, services, random, errorCodes: UV, newSerial, later, send }) => {
  // The fields of streamBaseState.
  const READ_BYTES_OR_ERROR = 0;
  const ARRAY_BUFFER_OFFSET = 1;
  const BYTES_WRITTEN = 2;
  const LAST_WRITE_WAS_ASYNC = 3;
  const streamBaseState = new Int32Array(5);

  const FIRST_OWN_PORT = 32_768;
  const nameOf = new Map(Object.entries(addresses).map(([name, address]) => [address, name]));
  /** Listening sockets, by port. */
  const listening = new Map();
  /** This process's ends of connections, by connection and side. */
  const ends = new Map();
  let ports = FIRST_OWN_PORT;

  /** The process at an address. Behind that of a service, each connection gets one of several. */
  function processAt(address) {
    const name = nameOf.get(address);
    const behind = services[name];
    return behind === undefined ? name : behind[Math.floor(random() * behind.length)];
  }

  const other = (side) => (side === "client" ? "server" : "client");

  /** A listening socket, or one end of a connection. */
  class TCP {
    reading = false;
    bytesRead = 0;
    bytesWritten = 0;
    /** What has arrived and is not read yet; null is the end of the stream. */
    arrived = [];
    hasEnded = false;
    isClosed = false;
    /** It has asked for something, and has no answer yet. */
    isWaiting = false;

    constructor(type) {
      this.isServer = type === 1;
    }

    getAsyncId() {
      return 1;
    }
    ref() {}
    unref() {}
    hasRef() {
      return true;
    }
    setNoDelay() {
      return 0;
    }
    setTypeOfService() {
      return 0;
    }
    setKeepAlive() {
      return 0;
    }
    get key() {
      return `${this.connection}/${this.side}`;
    }

    // ---- Listening and connecting

    bind(address, port) {
      this.address = address;
      this.port = port || ++ports;
      return listening.has(this.port) ? UV.UV_EADDRINUSE : 0;
    }
    bind6(address, port) {
      return this.bind(address, port);
    }
    listen() {
      listening.set(this.port, this);
      return 0;
    }
    getsockname(to) {
      Object.assign(to, { address: this.address ?? addresses[id], family: "IPv4", port: this.port });
      return 0;
    }
    getpeername(to) {
      Object.assign(to, { address: addresses[this.peer], family: "IPv4", port: this.peerPort });
      return this.peer ? 0 : UV.UV_ENOTCONN;
    }
    connect(request, address, port) {
      const peer = address === "127.0.0.1" || address === "::1" ? id : processAt(address);
      if (peer === undefined) {
        later(() => request.oncomplete(UV.UV_EHOSTUNREACH, this, request, false, false));
        return 0;
      }
      const own = { port: ++ports, side: "client", connection: `${id}:${newSerial()}` };
      Object.assign(this, own, { peer, peerPort: port, connecting: request });
      ends.set(this.key, this);
      this.push({ kind: "connect", port, from: this.port });
      return 0;
    }
    connect6(request, address, port) {
      return this.connect(request, address, port);
    }

    // ---- Writing

    push(message) {
      this.isWaiting = true;
      send(this.peer, { ...message, connection: this.connection, side: other(this.side) });
    }
    write(_request, bytes) {
      if (this.hasEnded) return UV.UV_EPIPE;
      this.bytesWritten += bytes.length;
      if (bytes.length > 0) this.push({ kind: "data", text: bytes.toString("latin1") });
      streamBaseState[BYTES_WRITTEN] = bytes.length;
      streamBaseState[LAST_WRITE_WAS_ASYNC] = 0;
      return 0;
    }
    writeBuffer(request, bytes) {
      return this.write(request, bytes);
    }
    writeUtf8String(request, text) {
      return this.write(request, Buffer.from(text, "utf8"));
    }
    writeLatin1String(request, text) {
      return this.write(request, Buffer.from(text, "latin1"));
    }
    writeAsciiString(request, text) {
      return this.write(request, Buffer.from(text, "latin1"));
    }
    writeUcs2String(request, text) {
      return this.write(request, Buffer.from(text, "utf16le"));
    }
    writev(request, chunks, areAllBuffers) {
      const isText = (chunk) => typeof chunk === "string";
      const parts = areAllBuffers
        ? chunks
        : chunks.flatMap((chunk, i) =>
            i % 2 === 1 ? [] : [isText(chunk) ? Buffer.from(chunk, chunks[i + 1]) : chunk],
          );
      return this.write(request, Buffer.concat(parts));
    }
    shutdown(request) {
      this.end();
      later(() => request.oncomplete(0));
      return 0;
    }
    end() {
      if (this.hasEnded) return;
      this.hasEnded = true;
      this.push({ kind: "end" });
    }

    // ---- Closing

    close(done) {
      if (this.isServer) listening.delete(this.port);
      else if (this.connection !== undefined && !this.isClosed) {
        // Data that nobody will read makes the kernel reset the connection.
        if (this.arrived.some((bytes) => bytes !== null)) this.abort();
        else this.end();
        ends.delete(this.key);
      }
      this.isClosed = true;
      this.reading = false;
      if (done) later(() => done.call(this));
    }
    reset(done) {
      this.abort();
      this.close(done);
      return 0;
    }
    abort() {
      if (ends.delete(this.key)) this.push({ kind: "reset" });
      this.hasEnded = true;
    }

    // ---- Reading

    readStart() {
      this.reading = true;
      if (this.arrived.length > 0) later(() => this.deliver());
      return 0;
    }
    readStop() {
      this.reading = false;
      return 0;
    }
    take(bytes) {
      this.isWaiting = false;
      this.arrived.push(bytes);
      this.deliver();
    }
    deliver() {
      while (this.reading && this.arrived.length > 0) this.tell(this.arrived.shift(), UV.UV_EOF);
    }
    /** Of a program that wants its data in a place of its own. */
    useUserBuffer(buffer) {
      this.userBuffer = buffer;
    }
    fill(bytes) {
      for (let at = 0; at < bytes.length; ) {
        const count = bytes.copy(this.userBuffer, 0, at);
        at += count;
        streamBaseState[READ_BYTES_OR_ERROR] = count;
        this.userBuffer = this.onread() ?? this.userBuffer;
      }
    }
    tell(bytes, code) {
      if (bytes !== null && this.userBuffer !== undefined) return this.fill(bytes);
      streamBaseState[READ_BYTES_OR_ERROR] = bytes === null ? code : bytes.length;
      streamBaseState[ARRAY_BUFFER_OFFSET] = bytes === null ? 0 : bytes.byteOffset;
      this.bytesRead += bytes?.length ?? 0;
      this.onread?.(bytes?.buffer);
    }
    connected() {
      const request = this.connecting;
      this.connecting = null;
      this.isWaiting = false;
      request?.oncomplete(0, this, request, true, true);
    }
    fail(code) {
      ends.delete(this.key);
      this.hasEnded = true;
      const request = this.connecting;
      this.connecting = null;
      if (request) request.oncomplete(code, this, request, false, false);
      else if (!this.isClosed) this.tell(null, code);
    }
  }

  function accept(from, { port, from: peerPort, connection }) {
    const server = listening.get(port);
    if (server === undefined) return send(from, { kind: "refused", connection, side: "client" });
    const end = Object.assign(new TCP(0), { connection, side: "server", peer: from, peerPort, port });
    ends.set(end.key, end);
    end.push({ kind: "accept" });
    end.isWaiting = false;
    server.onconnection(0, end);
  }

  function receive(from, message) {
    const { kind, connection, side } = message;
    if (kind === "connect") return accept(from, message);
    if (kind === "gone") {
      // The process at the other end has ended, or started again after a power failure.
      for (const end of [...ends.values()]) if (end.peer === from) end.fail(UV.UV_ECONNRESET);
      return;
    }
    const end = ends.get(`${connection}/${side}`);
    if (end === undefined) {
      if (kind === "data") send(from, { kind: "reset", connection, side: other(side) });
    } else if (kind === "accept") end.connected();
    else if (kind === "refused") end.fail(UV.UV_ECONNREFUSED);
    else if (kind === "reset") end.fail(UV.UV_ECONNRESET);
    else end.take(kind === "end" ? null : Buffer.from(message.text, "latin1"));
  }

  return {
    receive,
    /** The port of the first server that listens, or undefined. */
    firstPort: () => listening.keys().next().value,
    /** The process ends: its connections are reset. */
    closeAll() {
      for (const end of [...ends.values()]) end.abort();
      listening.clear();
    },
    bindings: {
      stream_wrap: {
        kReadBytesOrError: READ_BYTES_OR_ERROR,
        kArrayBufferOffset: ARRAY_BUFFER_OFFSET,
        kBytesWritten: BYTES_WRITTEN,
        kLastWriteWasAsync: LAST_WRITE_WAS_ASYNC,
        streamBaseState,
        WriteWrap: class WriteWrap {},
        ShutdownWrap: class ShutdownWrap {},
      },
      tcp_wrap: {
        TCP,
        TCPConnectWrap: class TCPConnectWrap {},
        constants: { SOCKET: 0, SERVER: 1, UV_TCP_IPV6ONLY: 1 },
      },
    },
  };
};
