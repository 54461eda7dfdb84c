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

/** The globals of Go's linker, and the two that are added behind them. */
const GLOBAL = { sp: 0, g: 2, fuel: 8, polls: 9 } as const;
const EXPORTED_FUNCTIONS = {
  resume: "wasm_pc_f_loop",
  listFrames: "runtime.simListFrames",
  listTimers: "runtime.simListTimers",
} as const;

/** These end by themselves, and much of a program's time is spent in them. The scheduler may run for ever. */
const UNCOUNTED = /^(?!runtime\.findRunnable$)(runtime\.|internal_|[^.]*$)/;
/** A loop that calls one of these may be waiting for another goroutine, or for the clock. */
const POLLING =
  /^(sync_atomic\.(Load|Swap|CompareAndSwap)|time\.(now|runtimeNow|runtimeNano)$|runtime\.(select(go|nb)|chan(send1|recv[12]|len)$|gosched_m$))/;

const { call, localGet, globalGet, globalSet, i32Const, i32Eqz, i32Add, i32Sub } = OPCODE;
const [I32, NO_RESULT] = [0x7f, 0x40];
const count = (global: number, operation: number) => [globalGet, global, i32Const, 1, operation, globalSet, global];
const COUNT_POLL = count(GLOBAL.polls, i32Add);
const IF_NO_FUEL = [...count(GLOBAL.fuel, i32Sub), globalGet, GLOBAL.fuel, i32Eqz, OPCODE.if, NO_RESULT];
/** More than any function gains. */
const GROWTH_MAX = 48;

/**
 * Prepares a module of Go's linker for the host. Every call and backward jump of the program then uses up one unit of
 * the global `fuel`, and calls `sim.tick` when none is left: nothing else can interrupt a loop in WebAssembly. The host
 * also gets the registers and functions that it needs. Custom sections are left out. The given buffer is changed.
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
  const exported = (name: string, kind: number, index: number) => [
    ...[name.length, ...Buffer.from(name)],
    ...[kind, ...encodeNumber(index)],
  ];
  const exports = [
    ...Object.entries(GLOBAL).map(([name, index]) => exported(name, 3, index)),
    ...Object.entries(EXPORTED_FUNCTIONS).map(([as, name]) => exported(as, 0, imports.length + indexOf(names, name))),
  ];
  const counter = [I32, 1, i32Const, 0, OPCODE.end];
  const changed = ({ id, content }: Section) => {
    if (id === SECTION.global) return appendItems(content, [counter, counter]);
    if (id === SECTION.export) return appendItems(content, exports);
    return id === SECTION.code ? instrumentCode(content, names, tick) : content;
  };
  const parts = sections
    .filter(({ id }) => id !== SECTION.custom)
    .flatMap((section) => {
      const content = changed(section);
      return [Buffer.from([section.id, ...encodeNumber(content.length)]), content];
    });
  return Buffer.concat([module.subarray(0, HEADER_BYTES), ...parts]);
}

/** Go imports only functions. */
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

/** The names of the functions that have code, in its order. Go puts `_` for all but letters, digits and dots. */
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

function instrumentCode(code: Buffer, names: readonly string[], tick: number): Buffer {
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
    const [start, end] = [reader.at, reader.at + size];
    for (let groups = reader.number(); groups > 0; groups--, reader.at++) reader.number();
    let [at, added]: [number, readonly number[]] = [reader.at, []];
    const loop = endOfLoopHeader(code, at);
    if (loop !== null) shortenForwardJumps(code, loop);
    if (POLLING.test(names[index]!)) added = COUNT_POLL;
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
 * Go puts a function that has jumps into one loop, at whose start its first parameter names the next basic block. Only
 * a copy of the stack pointer and one block may come before it (cmd/internal/obj/wasm). Null: there is no such loop.
 */
function endOfLoopHeader(code: Buffer, first: number): number | null {
  let at = first;
  if (code[at] === globalGet && code[at + 1] === GLOBAL.sp) at += 4;
  if (code[at] === OPCODE.block && code[at + 1] === NO_RESULT) at += 2;
  return code[at] === OPCODE.loop && code[at + 1] === NO_RESULT ? at + 2 : null;
}
