// What differs from one computer to another, and from one moment to the next: time, chance, the garbage collector, and the
// paths in stack traces.
({ seed, host }) => {
  /** Microseconds: the monotonic clock and the calendar. The simulator sets them before each step. */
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

  let state = seed | 0;
  const random = () => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), 1 | state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32;
  };
  Math.random = random;

  const named = (name, made) => Object.defineProperty(made, "name", { value: name });
  const RealDate = Date;
  // No class: `Date()` may be called without `new`, and copies of dates have the prototype of the real one.
  function VirtualDate(...given) {
    if (new.target === undefined) return String(new RealDate(clock.readWallMs()));
    return Reflect.construct(RealDate, given.length > 0 ? given : [clock.readWallMs()], new.target);
  }
  Object.assign(VirtualDate, { prototype: RealDate.prototype, parse: RealDate.parse, UTC: RealDate.UTC });
  VirtualDate.now = () => clock.readWallMs();
  RealDate.prototype.constructor = VirtualDate;
  globalThis.Date = named("Date", VirtualDate);

  // Without a date, these format the present.
  const formats = globalThis.Intl?.DateTimeFormat.prototype;
  if (formats !== undefined) {
    const { formatToParts } = formats;
    const { get: formatOf } = Object.getOwnPropertyDescriptor(formats, "format");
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

  if (globalThis.Temporal !== undefined) {
    const { Now, Instant } = Temporal;
    Now.instant = () => Instant.fromEpochMilliseconds(clock.readWallMs());
    Now.zonedDateTimeISO = (zone = Now.timeZoneId()) => Now.instant().toZonedDateTimeISO(zone);
    Now.plainDateTimeISO = (zone) => Now.zonedDateTimeISO(zone).toPlainDateTime();
    Now.plainDateISO = (zone) => Now.zonedDateTimeISO(zone).toPlainDate();
    Now.plainTimeISO = (zone) => Now.zonedDateTimeISO(zone).toPlainTime();
  }

  // Buffers are the host's, and so the classes that they extend must be: `Buffer.alloc(1) instanceof Uint8Array`.
  Object.assign(globalThis, host.globals, { global: globalThis });

  // When something is collected depends on the machine. As far as the program can see, nothing ever is.
  globalThis.WeakRef = named(
    "WeakRef",
    class {
      #target;
      constructor(target) {
        this.#target = target;
      }
      deref() {
        return this.#target;
      }
    },
  );
  globalThis.FinalizationRegistry = named(
    "FinalizationRegistry",
    class {
      register() {}
      unregister() {
        return false;
      }
    },
  );

  // WebAssembly is compiled by threads, unless it is asked to do it at once.
  const { Module, Instance } = WebAssembly;
  const compile = (bytes) => Object.setPrototypeOf(host.compileWasm(bytes), Module.prototype);
  const isModule = (given) => Object.prototype.toString.call(given) === "[object WebAssembly.Module]";
  WebAssembly.compile = async (bytes) => compile(bytes);
  WebAssembly.instantiate = async (given, imports) => {
    if (isModule(given)) return new Instance(given, imports);
    const module = compile(given);
    return { module, instance: new Instance(module, imports) };
  };

  /** What V8 says when code meets something that is not there. In Node's library, that is something which the simulator lacks. */
  const ABSENT = /is not (a function|a constructor|defined|iterable)|^Cannot (read|set|destructure) propert/;
  function reportIfGap(error, sites) {
    const isOfEngine = (error instanceof TypeError || error instanceof ReferenceError) && error.code === undefined;
    if (!isOfEngine || !ABSENT.test(error.message)) return;
    const file = sites.map((site) => site.getFileName()).find(Boolean) ?? "";
    if (/^(node:lib$|seatrial:)/.test(file)) host.reportGap(`a part of Node's library (${error.message})`, sites);
  }

  /** `overrides`: errors whose stacks Node's library formats by itself. The kernel sets it. */
  const stacks = { overrides: new WeakMap() };
  // Without the frames of the simulator, and with the user's own files and lines.
  Error.prepareStackTrace = (error, sites) => {
    if (stacks.overrides.has(error)) return stacks.overrides.get(error)(error, sites);
    reportIfGap(error, sites);
    const frames = sites.flatMap((site) => {
      const [file, line, column] = [site.getFileName() ?? "", site.getLineNumber(), site.getColumnNumber()];
      const place = host.placeOf(file, line, column);
      return place === null ? [] : [`\n    at ${String(site).replace(`${file}:${line}:${column}`, () => place)}`];
    });
    return `${Error.prototype.toString.call(error)}${frames.join("")}`;
  };

  return { clock, random, stacks };
};
