import type { Callback, Host, Library } from "./host.ts";

type Classes = Readonly<Record<string, { readonly prototype: object } | undefined>>;
type Receiver = EventTarget & { onmessage?: Callback };

/** Creates the APIs for messaging within one process: `structuredClone`, message channels and broadcast channels. */
export function createMessaging(host: Host, { Event, EventTarget }: Library["internal/event_target"]): object {
  /** The classes of this realm, by the names that their objects have in `Object.prototype.toString`. */
  const CLASSES: Classes = { Object, Array, Map, Set, Date, RegExp, Boolean, Number, String, DataView };
  const ERRORS: Classes = { Error, EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError };

  /**
   * Clones a value with the host's `structuredClone`, and then gives the cloned objects this realm's classes, so that
   * `instanceof` and comparisons work.
   */
  function structuredClone(...args: Parameters<typeof globalThis.structuredClone>) {
    const copy = host.globals.structuredClone(...args);
    const reached = new Set([copy]);
    // The loop also visits the values that it adds.
    for (const value of reached) {
      if (typeof value !== "object" || value === null) continue;
      const tag = Object.prototype.toString.call(value).slice("[object ".length, -1);
      const own = tag === "Error" ? (ERRORS[(value as Error).name] ?? Error) : CLASSES[tag];
      if (own === undefined) continue;
      Object.setPrototypeOf(value, own.prototype);
      const inside: unknown[] =
        value instanceof Map || value instanceof Set ? [...value.entries()].flat() : Object.values(value);
      for (const item of inside) if (typeof item === "object") reached.add(item);
    }
    return copy;
  }

  /** Delivers a copy of the message in a later turn of the event loop, unless the receiver is closed by then. */
  function deliver(receiver: Receiver, message: unknown, isOpen = () => true) {
    const data = structuredClone(message);
    setImmediate(() => {
      if (!isOpen()) return;
      const event = Object.assign(new Event("message"), { data });
      receiver.dispatchEvent(event);
      receiver.onmessage?.(event);
    });
  }

  class MessagePort extends EventTarget {
    declare other?: MessagePort | null;
    postMessage(message: unknown) {
      if (this.other) deliver(this.other, message);
    }
    on(name: string, fn: Callback) {
      this.addEventListener(name, (event) => fn((event as Event & { data?: unknown }).data));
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

  const open = new Set<BroadcastChannel>();
  class BroadcastChannel extends EventTarget {
    readonly name: string;
    constructor(name: unknown) {
      super();
      this.name = String(name);
      open.add(this);
    }
    postMessage(message: unknown) {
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
}
