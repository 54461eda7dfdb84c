import {
  appendItems,
  encodeNumber,
  HEADER_BYTES,
  OPCODE,
  Reader,
  readSections,
  SECTION,
  type Section,
} from "./binary.ts";
import { shortenForwardJumps } from "./jumps.ts";

/**
 * The indexes of WebAssembly globals. Go's linker defines `sp` and `g`, and instrumentation appends `fuel` and `polls`.
 */
const GLOBAL = { sp: 0, g: 2, fuel: 8, polls: 9 } as const;
const EXPORTED_FUNCTIONS = {
  resume: "wasm_pc_f_loop",
  listFrames: "runtime.simListFrames",
  listTimers: "runtime.simListTimers",
} as const;

/**
 * Matches the functions that use no fuel, mostly those of Go's runtime. They always terminate, and programs spend much
 * of their time in them. The scheduler (`findRunnable`) does use fuel, because it may run forever.
 */
const UNCOUNTED = /^(?!runtime\.findRunnable$)(runtime\.|internal_|[^.]*$)/;
/**
 * Matches the Go functions that count as polling. A loop that calls one of them may be waiting for another goroutine,
 * or for the clock.
 */
const POLLING =
  /^(sync_atomic\.(Load|Swap|CompareAndSwap)|time\.(now|runtimeNow|runtimeNano)$|runtime\.(select(go|nb)|chan(send1|recv[12]|len)$|gosched_m$))/;

const { call, memorySize, localGet, globalGet, globalSet, i32Const, i32Eqz, i32Add, i32Sub } = OPCODE;
const I32 = 0x7f;
const NO_RESULT = 0x40;
const count = (global: number, operation: number) => [globalGet, global, i32Const, 1, operation, globalSet, global];
const COUNT_POLL = count(GLOBAL.polls, i32Add);
const IF_NO_FUEL = [...count(GLOBAL.fuel, i32Sub), globalGet, GLOBAL.fuel, i32Eqz, OPCODE.if, NO_RESULT];
/** An upper bound on the number of bytes that instrumentation adds to one function. */
const GROWTH_MAX = 48;

/**
 * Instruments a WebAssembly module from Go's linker so that the host can control it. Every call and backward jump then
 * uses up one unit of the global `fuel`, and calls `sim.tick` when no fuel is left, because nothing else can interrupt
 * a loop in WebAssembly. The result also exports the registers and functions that the host needs, and has no custom
 * sections. The given buffer is modified.
 *
 * Throws if the module was not built with the overlay.
 */
export function instrument(module: Buffer): Buffer {
  const sections = readSections(new Reader(module, HEADER_BYTES));
  const imports = importedNames(sections);
  const names = functionNames(sections, imports.length);
  const indexOf = (list: readonly string[], name: string) => {
    if (!list.includes(name)) throw new Error(`the module has no function ${name}: build it with this seatrial`);
    return list.indexOf(name);
  };
  const tick = indexOf(imports, "sim.tick");
  const memory = { sizeFunction: indexOf(names, "runtime.currentMemory"), pages: initialPages(sections) };
  const exported = (name: string, kind: number, index: number) => [
    name.length,
    ...Buffer.from(name),
    kind,
    ...encodeNumber(index),
  ];
  const exports = [
    ...Object.entries(GLOBAL).map(([name, index]) => exported(name, 3, index)),
    ...Object.entries(EXPORTED_FUNCTIONS).map(([as, name]) => exported(as, 0, imports.length + indexOf(names, name))),
  ];
  const counter = [I32, 1, i32Const, 0, OPCODE.end];
  const changed = ({ id, content }: Section) => {
    if (id === SECTION.global) return appendItems(content, [counter, counter]);
    if (id === SECTION.export) return appendItems(content, exports);
    return id === SECTION.code ? instrumentCode(content, names, tick, memory) : content;
  };
  const parts = sections
    .filter(({ id }) => id !== SECTION.custom)
    .flatMap((section) => {
      const content = changed(section);
      return [Buffer.from([section.id, ...encodeNumber(content.length)]), content];
    });
  return Buffer.concat([module.subarray(0, HEADER_BYTES), ...parts]);
}

function initialPages(sections: readonly Section[]): number {
  // The size follows the number of memories and a byte of flags.
  return new Reader(sections.find(({ id }) => id === SECTION.memory)!.content, 2).number();
}

/** Returns the `module.name` of each import. Assumes that all imports are functions, which is true for Go. */
function importedNames(sections: readonly Section[]): readonly string[] {
  const content = sections.find(({ id }) => id === SECTION.import)?.content;
  if (content === undefined) return [];
  const reader = new Reader(content);
  return Array.from({ length: reader.number() }, () => {
    const name = `${reader.name()}.${reader.name()}`;
    reader.at++;
    reader.number();
    return name;
  });
}

/**
 * Returns the names of the functions that have code, in the order of the code section. In these names, Go replaces
 * every character other than letters, digits and dots by `_`.
 */
function functionNames(sections: readonly Section[], imports: number): readonly string[] {
  const FUNCTION_NAMES = 1;
  const names: string[] = [];
  for (const { id, content } of sections) {
    const section = new Reader(content);
    if (id !== SECTION.custom || section.name() !== "name") continue;
    for (const subsection of readSections(section).filter(({ id }) => id === FUNCTION_NAMES)) {
      const reader = new Reader(subsection.content);
      for (let left = reader.number(); left > 0; left--) names[reader.number() - imports] = reader.name();
    }
  }
  return names;
}

function instrumentCode(
  code: Buffer,
  names: readonly string[],
  tick: number,
  memory: { readonly sizeFunction: number; readonly pages: number },
): Buffer {
  const reader = new Reader(code);
  const functions = reader.number();
  const out = Buffer.allocUnsafe(code.length + GROWTH_MAX * functions);
  let length = code.copy(out, 0, 0, reader.at);
  const write = (bytes: readonly number[]) => {
    out.set(bytes, length);
    length += bytes.length;
  };
  for (let index = 0; index < functions; index++) {
    const size = reader.number();
    const start = reader.at;
    const end = reader.at + size;
    for (let groups = reader.number(); groups > 0; groups--, reader.at++) reader.number();
    let at = reader.at;
    let added: readonly number[] = [];
    const loop = endOfLoopHeader(code, at);
    if (loop !== null) shortenForwardJumps(code, loop);
    if (index === memory.sizeFunction) {
      // An instance is used again, and its memory cannot shrink. Go reads the size only at its start.
      at = code.indexOf(Buffer.from([memorySize, 0]), at) + 2;
      added = [OPCODE.drop, i32Const, ...encodeNumber(memory.pages)];
    } else if (POLLING.test(names[index]!)) added = COUNT_POLL;
    else if (loop !== null && !UNCOUNTED.test(names[index]!)) {
      at = loop;
      added = [...IF_NO_FUEL, i32Const, ...encodeNumber(index), localGet, 0, call, ...encodeNumber(tick), OPCODE.end];
    }
    write(encodeNumber(size + added.length));
    length += code.copy(out, length, start, at);
    write(added);
    length += code.copy(out, length, at, end);
    reader.at = end;
  }
  return out.subarray(0, length);
}

/**
 * Returns the offset just after the header of a function's dispatch loop, or null if it has no such loop. Go wraps a
 * function that has jumps in one loop, at whose start the function's first parameter selects the next basic block. Only
 * a copy of the stack pointer and one block may precede the loop (cmd/internal/obj/wasm).
 */
function endOfLoopHeader(code: Buffer, first: number): number | null {
  let at = first;
  if (code[at] === globalGet && code[at + 1] === GLOBAL.sp) at += 4;
  if (code[at] === OPCODE.block && code[at + 1] === NO_RESULT) at += 2;
  return code[at] === OPCODE.loop && code[at + 1] === NO_RESULT ? at + 2 : null;
}
