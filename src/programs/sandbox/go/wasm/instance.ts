import type { GoFrame } from "../output/stack.ts";
import type { Caller, Journal } from "./journal.ts";
import { LinearMemory, type Memory, type MemoryCopy, textAt, type WasmMemory } from "./memory.ts";

interface Global<T> {
  value: T;
}

/**
 * The exports of a Go WebAssembly module after `instrument` has prepared it. An exported Go function takes the number
 * of the basic block to start at, and reads its arguments from memory.
 */
interface Exports {
  readonly memory: WasmMemory;
  readonly sp: Global<number>;
  readonly g: Global<bigint>;
  readonly fuel: Global<number>;
  readonly polls: Global<number>;
  _start(): void;
  resume(): void;
  listFrames(block: number): void;
  listTimers(block: number): void;
}

/** Declared here because Node's type definitions do not include WebAssembly. */
declare const WebAssembly: {
  readonly Module: { imports(module: object): readonly { readonly module: string; readonly name: string }[] };
  readonly Instance: new (module: object, imports: object) => { readonly exports: Exports };
};

/**
 * A host function that the WebAssembly module imports. It returns an error number or a result. Returning nothing means
 * 0.
 */
type Call = (memory: Memory, ...args: never[]) => unknown;
export type Calls = Readonly<Record<string, Call>>;

/** The process that currently uses a WebAssembly instance, and handles its calls to the host. */
export interface Tenant {
  call(name: string, args: readonly unknown[]): number | bigint;
  /**
   * Called when the program has used up its fuel (its budget of calls and jumps) at program counter `pc`. Returns the
   * new amount of fuel, or throws to stop the program.
   */
  tick(pc: number): number;
}

/** The complete state of a paused Go program. */
export interface Paused {
  readonly memory: MemoryCopy;
  readonly sp: number;
  readonly g: bigint;
  /** Null if the program has not started. */
  readonly layout: Layout | null;
}

/**
 * The addresses that Go's runtime reports at startup: where writable memory begins, and a spare goroutine and stack on
 * which the host may call Go functions. See `simAttach` in the overlay.
 */
interface Layout {
  readonly writableStart: number;
  readonly spareG: number;
  readonly spareSp: number;
}

/**
 * The number that Go gives to its first function. A Go program counter consists of a function number, followed by 16
 * bits for the basic block.
 */
const FIRST_FUNCTION = 0x1000;
const FRAMES_MAX = 200;
const FUEL_MAX = 2 ** 30;
/**
 * The layout of the Go runtime's thread struct `m`: the offset of the field `g.m` that points to it, and an upper bound
 * on its size.
 */
const THREAD = { offsetInG: 48, bytesMax: 4096 };
/** The offset of the field `g.stack.hi`. */
const STACK_END_OFFSET = 8;

/**
 * An instance of a Go WebAssembly module. Processes reuse it one after another, because creating an instance is slow.
 */
export class Instance implements Caller {
  readonly memory: LinearMemory;
  tenant: Tenant | null = null;
  readonly #exports: Exports;
  /** The memory layout that Go's runtime has reported. Null until the runtime has started. */
  #layout: Layout | null = null;
  #frames: GoFrame[] = [];
  #timersNs: number[] = [];

  constructor(module: object) {
    const own: Readonly<Record<string, (...args: never[]) => void>> = {
      attach: (writableStart: number, spareG: number, spareSp: number) => {
        this.#layout = { writableStart, spareG, spareSp };
      },
      tick: (index: number, block: number) => {
        this.#exports.fuel.value = this.tenant!.tick((FIRST_FUNCTION + index) * 2 ** 16 + block);
      },
      frame: (name: number, nameLength: number, file: number, fileLength: number, line: number) => {
        const { memory } = this;
        this.#frames.push({ function: textAt(memory, name, nameLength), file: textAt(memory, file, fileLength), line });
      },
      timer: (durationNs: bigint, origin: number, originLength: number) => {
        // The connection pool of net/http has timeouts for dialling and for idle connections in every program.
        const isHousekeeping = textAt(this.memory, origin, originLength).startsWith("net/http.(*Transport).");
        if (!isHousekeeping) this.#timersNs.push(Number(durationNs));
      },
    };
    const imports: Record<string, Record<string, unknown>> = {};
    for (const { module: from, name } of WebAssembly.Module.imports(module)) {
      imports[from] ??= {};
      imports[from][name] = Object.hasOwn(own, name)
        ? own[name]
        : (...args: unknown[]) => this.tenant!.call(name, args);
    }
    this.#exports = new WebAssembly.Instance(module, imports).exports;
    this.memory = new LinearMemory(this.#exports.memory);
  }

  /**
   * The number of times that programs in this instance have done something that a waiting loop does, such as an atomic
   * load or reading the clock (see `instrument`). The counter wraps around.
   */
  get polls(): number {
    return this.#exports.polls.value;
  }

  /** The number of bytes on the stack of the running goroutine. */
  stackDepth(): number {
    const { sp, g } = this.#exports;
    return this.memory.uint32(Number(g.value) + STACK_END_OFFSET) - sp.value;
  }

  /** Runs the program until it pauses. */
  run(fuel: number): void {
    this.#exports.fuel.value = fuel;
    if (this.#layout === null) this.#exports._start();
    else this.#exports.resume();
  }

  /** Runs the program until it pauses, with the answers that it got when it ran from the same state before. */
  repeat(journal: Journal): void {
    const { tenant } = this;
    try {
      journal.answer(this.memory, (call) => {
        this.tenant = { call, tick: () => FUEL_MAX };
        this.run(FUEL_MAX);
      });
    } finally {
      this.tenant = tenant;
    }
  }

  /** @param earlier a state with which the result shares memory */
  save(earlier?: Paused): Paused {
    const { sp, g } = this.#exports;
    const layout = this.#layout;
    return {
      memory: this.memory.copyFrom(layout?.writableStart ?? 0, earlier?.memory),
      sp: sp.value,
      g: g.value,
      layout,
    };
  }

  restore({ memory, sp, g, layout }: Paused): void {
    this.memory.restore(memory);
    this.#exports.sp.value = sp;
    this.#exports.g.value = g;
    this.#layout = layout;
  }

  /**
   * Returns the stack of the running goroutine, innermost frame first.
   *
   * @param pc the program counter that was passed to `tick`. Omit it if the program has just called the host
   */
  frames(pc?: number): readonly GoFrame[] {
    const sp = this.#exports.sp.value;
    const g = Number(this.#exports.g.value);
    const start = pc === undefined ? [Number(this.memory.bytes(sp, 8).readBigUInt64LE()), sp + 8] : [pc, sp];
    this.#frames = [];
    this.#callAside(this.#exports.listFrames, [...start, g, FRAMES_MAX, pc === undefined ? 1 : 0]);
    return this.#frames;
  }

  /** The durations of the pending timers of a paused program. */
  timersNs(): readonly number[] {
    this.#timersNs = [];
    this.#callAside(this.#exports.listTimers, []);
    return this.#timersNs;
  }

  /**
   * Calls one of the Go functions that seatrial adds to the runtime, using a spare goroutine and stack, and then
   * restores the registers, so that the program is unaffected.
   */
  #callAside(call: (block: number) => void, args: readonly number[]): void {
    if (this.#layout === null) return;
    const { sp, g } = this.#exports;
    const before = { sp: sp.value, g: g.value };
    // The first word is the place of the return address.
    sp.value = this.#layout.spareSp - 8 * (args.length + 1);
    g.value = BigInt(this.#layout.spareG);
    for (const [i, value] of args.entries()) this.memory.setUint64(sp.value + 8 * (i + 1), BigInt(value));
    // Looking up a line fills a cache of the thread, and draws from the random numbers that order goroutines.
    const thread = this.memory.uint32(this.#layout.spareG + THREAD.offsetInG);
    const saved = Buffer.from(this.memory.bytes(thread, THREAD.bytesMax));
    call(0);
    this.memory.setBytes(thread, saved);
    sp.value = before.sp;
    g.value = before.g;
  }
}
