import type { Callback, Host } from "./host.ts";
import { createRandom } from "./random.ts";

// The types of Node and of ES2023 have neither of these.
declare const WebAssembly: Record<"Module" | "Instance", new (...args: unknown[]) => object>;
declare const Temporal: {
  readonly Instant: {
    fromEpochMilliseconds(ms: number): { toZonedDateTimeISO(zone: unknown): Record<string, Callback> };
  };
  readonly Now: { timeZoneId(): string };
};

export type Clock = ReturnType<typeof installClock>["clock"];

/** Replaces the realm's sources of nondeterminism: time, randomness, garbage collection and stack traces. */
export function installClock(host: Host) {
  /**
   * The process's monotonic clock (`now`) and wall clock (`wall`), in microseconds. The simulator sets both before each
   * step.
   */
  const clock = {
    now: 0,
    wall: 0,
    /** How often the program has asked for the time. */
    reads: 0,
    readUs() {
      clock.reads++;
      return clock.now;
    },
    readWallMs() {
      clock.reads++;
      return Math.floor(clock.wall / 1000);
    },
  };

  const random = createRandom(host.seed);
  Math.random = random;

  const RealDate = Date;
  // No class: `Date()` may be called without `new`, and copies of dates have the prototype of the real one.
  function VirtualDate(...given: unknown[]): unknown {
    if (new.target === undefined) return String(new RealDate(clock.readWallMs()));
    return Reflect.construct(RealDate, given.length > 0 ? given : [clock.readWallMs()], new.target);
  }
  Object.assign(VirtualDate, { prototype: RealDate.prototype, parse: RealDate.parse, UTC: RealDate.UTC });
  VirtualDate.now = () => clock.readWallMs();
  RealDate.prototype.constructor = VirtualDate;
  globalThis.Date = Object.defineProperty(VirtualDate, "name", { value: "Date" }) as unknown as DateConstructor;

  // Without a date, these format the present.
  const formats = globalThis.Intl?.DateTimeFormat.prototype;
  if (formats !== undefined) {
    const { formatToParts } = formats;
    const formatOf: () => Callback = Object.getOwnPropertyDescriptor(formats, "format")!.get!;
    Object.defineProperty(formats, "format", {
      get() {
        const format = formatOf.call(this);
        return (date = clock.readWallMs()) => format(date);
      },
    });
    formats.formatToParts = function (date = clock.readWallMs()) {
      return formatToParts.call(this, date);
    };
  }

  if (typeof Temporal !== "undefined") {
    const { Now, Instant } = Temporal;
    const instant = () => Instant.fromEpochMilliseconds(clock.readWallMs());
    const zonedDateTimeISO = (zone: unknown = Now.timeZoneId()) => instant().toZonedDateTimeISO(zone);
    const plain = (type: string) => (zone?: unknown) => zonedDateTimeISO(zone)[`toPlain${type}`]();
    const plains = { plainDateTimeISO: plain("DateTime"), plainDateISO: plain("Date"), plainTimeISO: plain("Time") };
    Object.assign(Now, { instant, zonedDateTimeISO }, plains);
  }

  // Buffers are the host's, and so the classes that they extend must be: `Buffer.alloc(1) instanceof Uint8Array`.
  Object.assign(globalThis, host.globals, { global: globalThis });

  // Those classes and the HTTP parser make errors of the host, which must pass `instanceof Error` here.
  const isInstance = Function.prototype[Symbol.hasInstance];
  const ofHost = new Map(
    Object.entries(host.errorClasses).map(([name, type]) => [Reflect.get(globalThis, name), type]),
  );
  Object.defineProperty(Error, Symbol.hasInstance, {
    configurable: true,
    value(this: typeof Error, value: unknown) {
      return isInstance.call(this, value) || (ofHost.has(this) && value instanceof ofHost.get(this)!);
    },
  });

  // Node defines these symbols itself if its V8 lacks them.
  for (const name of ["dispose", "asyncDispose"])
    if (!(name in Symbol)) Object.defineProperty(Symbol, name, { value: Symbol.for(`nodejs.${name}`) });

  // When something is collected depends on the machine. As far as the program can see, nothing ever is.
  Object.assign(globalThis, {
    WeakRef: class {
      readonly #target: object;
      constructor(target: object) {
        this.#target = target;
      }
      deref() {
        return this.#target;
      }
    },
    FinalizationRegistry: class {
      register() {}
      unregister() {
        return false;
      }
    },
  });

  // WebAssembly is compiled by threads, unless it is asked to do it at once.
  const { Module, Instance } = WebAssembly;
  const compile = (bytes: ArrayBuffer): object => Object.setPrototypeOf(host.compileWasm(bytes), Module.prototype);
  Object.assign(WebAssembly, {
    compile: async (bytes: ArrayBuffer) => compile(bytes),
    async instantiate(given: ArrayBuffer, imports: unknown) {
      if (Object.prototype.toString.call(given) === "[object WebAssembly.Module]") return new Instance(given, imports);
      const module = compile(given);
      return { module, instance: new Instance(module, imports) };
    },
  });

  /**
   * Matches V8's error messages about a missing function, variable or property. If Node's library throws such an error,
   * it needs something that the simulator does not provide.
   */
  const ABSENT = /is not (a function|a constructor|defined|iterable)|^Cannot (read|set|destructure) propert/;
  function reportIfGap(error: Error, sites: readonly NodeJS.CallSite[]) {
    const isOfEngine = (error instanceof TypeError || error instanceof ReferenceError) && !("code" in error);
    if (!isOfEngine || !ABSENT.test(error.message)) return;
    const file = sites.map((site) => site.getFileName()).find(Boolean) ?? "";
    if (/^(node:lib$|seatrial:)/.test(file)) host.reportGap(`a part of Node's library (${error.message})`, sites);
  }

  /**
   * The state that the realm's `Error.prepareStackTrace` consults. `overrides` holds the errors whose stack traces
   * Node's library formats itself, each with its formatter. The kernel sets this field.
   */
  const stacks = { overrides: new WeakMap<Error, Callback>() };
  // Without the frames of the simulator, and with the user's own files and lines.
  Error.prepareStackTrace = (error, sites) => {
    if (stacks.overrides.has(error)) return stacks.overrides.get(error)!(error, sites);
    reportIfGap(error, sites);
    const frames = sites.flatMap((site) => {
      const file = site.getFileName() ?? "";
      const line = site.getLineNumber();
      const column = site.getColumnNumber();
      const place = host.locateFrame(file, line ?? 0, column ?? 0);
      const shown = `${site.getScriptNameOrSourceURL()}:${line}:${column}`;
      return place === null ? [] : [`\n    at ${String(site).replace(shown, () => place)}`];
    });
    return `${Error.prototype.toString.call(error)}${frames.join("")}`;
  };

  return { clock, random, stacks };
}
