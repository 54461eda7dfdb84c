// Messages within one process: copies of values, channels and broadcasts.
({ host, Event, EventTarget }) => {
  /** The classes of this realm, by the names that their objects have in `Object.prototype.toString`. */
  const CLASSES = { Object, Array, Map, Set, Date, RegExp, Boolean, Number, String, DataView };
  const ERRORS = { Error, EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError };

  /** The host makes the copy. Its objects then get the classes of this realm, for `instanceof` and for comparisons. */
  function structuredClone(...args) {
    const copy = host.globals.structuredClone(...args);
    const reached = new Set([copy]);
    // The loop also visits the values that it adds.
    for (const value of reached) {
      if (typeof value !== "object" || value === null) continue;
      const tag = Object.prototype.toString.call(value).slice("[object ".length, -1);
      const own = tag === "Error" ? (ERRORS[value.name] ?? Error) : CLASSES[tag];
      if (own === undefined) continue;
      Object.setPrototypeOf(value, own.prototype);
      const inside = tag === "Map" ? [...value].flat() : tag === "Set" ? value : Object.values(value);
      for (const item of inside) if (typeof item === "object") reached.add(item);
    }
    return copy;
  }

  /** A copy of the message arrives in a later turn, unless the receiver is closed by then. */
  function deliver(receiver, message, isOpen = () => true) {
    const data = structuredClone(message);
    setImmediate(() => {
      if (!isOpen()) return;
      const event = Object.assign(new Event("message"), { data });
      receiver.dispatchEvent(event);
      receiver.onmessage?.(event);
    });
  }

  class MessagePort extends EventTarget {
    postMessage(message) {
      if (this.other) deliver(this.other, message);
    }
    on(name, fn) {
      this.addEventListener(name, ({ data }) => fn(data));
      return this;
    }
    close() {
      this.other = null;
    }
    start() {}
    ref() {}
    unref() {}
  }

  class MessageChannel {
    port1 = new MessagePort();
    port2 = new MessagePort();
    constructor() {
      this.port1.other = this.port2;
      this.port2.other = this.port1;
    }
  }

  const open = new Set();
  class BroadcastChannel extends EventTarget {
    constructor(name) {
      super();
      this.name = String(name);
      open.add(this);
    }
    postMessage(message) {
      if (!open.has(this)) throw new DOMException("BroadcastChannel is closed.", "InvalidStateError");
      for (const other of open)
        if (other !== this && other.name === this.name) deliver(other, message, () => open.has(other));
    }
    close() {
      open.delete(this);
    }
    ref() {
      return this;
    }
    unref() {
      return this;
    }
  }

  return { structuredClone, MessagePort, MessageChannel, BroadcastChannel };
};
