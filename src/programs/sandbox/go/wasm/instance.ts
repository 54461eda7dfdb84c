import type { GoFrame } from "../output/stack.ts";
import { LinearMemory, type Memory, type MemoryCopy, textAt, type WasmMemory } from "./memory.ts";

interface Global<T> {
  value: T;
}

/** See `instrument`. A function of Go takes the number of its first basic block, and finds its arguments in memory. */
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

/** The types of Node have no WebAssembly. */
declare const WebAssembly: {
  readonly Module: { imports(module: object): readonly { readonly module: string; readonly name: string }[] };
  readonly Instance: new (module: object, imports: object) => { readonly exports: Exports };
};

/** An import. It returns an error number or a result; nothing stands for 0. */
type Call = (memory: Memory, ...args: never[]) => unknown;
export type Calls = Readonly<Record<string, Call>>;

/** The process that has an instance now. */
export interface Tenant {
  call(name: string, args: readonly unknown[]): number | bigint;
  /** The fuel is used up at this program counter. Returns new fuel, or throws. */
  tick(pc: number): number;
}

/** All that there is of a paused program. */
export interface Paused {
  readonly memory: MemoryCopy;
  readonly sp: number;
  readonly g: bigint;
  readonly layout: Layout;
}

/** See `simAttach` in the overlay. */
interface Layout {
  readonly writableStart: number;
  readonly spareG: number;
  readonly spareSp: number;
}

/** A program counter of Go is the number of a function, counted from here, and 16 bits for a basic block. */
const FIRST_FUNCTION = 0x1000;
const FRAMES_MAX = 200;
/** The runtime's struct `m`, and the place of the field `g.m` that points to it. */
const THREAD = { offsetInG: 48, bytesMax: 4096 };

/** An instance of a Go module. Processes use it one after the other, because making one takes long. */
export class Instance {
  readonly memory: LinearMemory;
  tenant: Tenant | null = null;
  readonly #exports: Exports;
  /** Null until the runtime has started. */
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
      timer: (durationNs: bigint) => void this.#timersNs.push(Number(durationNs)),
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

  /** How often programs have done something by which a loop can wait: see `instrument`. It wraps around. */
  get polls(): number {
    return this.#exports.polls.value;
  }

  /** Runs the program until it pauses. */
  run(fuel: number): void {
    this.#exports.fuel.value = fuel;
    if (this.#layout === null) this.#exports._start();
    else this.#exports.resume();
  }

  save(): Paused {
    const [{ sp, g }, layout] = [this.#exports, this.#layout!];
    return { memory: this.memory.copyFrom(layout.writableStart), sp: sp.value, g: g.value, layout };
  }

  restore({ memory, sp, g, layout }: Paused): void {
    this.memory.restore(memory);
    this.#exports.sp.value = sp;
    this.#exports.g.value = g;
    this.#layout = layout;
  }

  /**
   * The stack of the running goroutine, innermost frame first.
   *
   * @param pc that of a tick. Left out: the program has just made a call
   */
  frames(pc?: number): readonly GoFrame[] {
    const [sp, g] = [this.#exports.sp.value, Number(this.#exports.g.value)];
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

  /** Calls a function of the overlay on a spare stack, so that the program does not notice. */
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
