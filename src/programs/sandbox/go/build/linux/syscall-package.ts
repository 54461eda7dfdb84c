// A package with the API that `syscall` has on Linux, made from the sources of the installed Go.
import { readOwnFile } from "../../../../../os/own-files.ts";
import { declarationsIn, type FunctionDeclaration, functionsIn } from "../source.ts";
import { gapBody } from "./gaps.ts";

/**
 * The import path of the `syscall` package that imitates Linux's. The package is added to the standard library, so that
 * every module can import it.
 */
export const LINUX_SYSCALL = "seatrial/linux/syscall";

/** Returns the name and source of the hand-written Go files that implement the simulated system calls. */
export function simulatedCalls(): readonly (readonly [name: string, source: string])[] {
  const read = (name: string) => readOwnFile(`src/programs/sandbox/go/build/linux/${name}.txt`);
  return ["system-calls.go", "polling.go"].map((name) => [name, read(name)]);
}

/**
 * The `syscall` types that the standard library returns or accepts. These must keep their WebAssembly definitions
 * instead of getting Linux's.
 */
const SHARED_TYPES = "Conn Errno ProcAttr RawConn Signal Stat_t SysProcAttr Timespec Timeval WaitStatus".split(" ");

/** The files of Go's package `syscall` for each system, by name. */
export interface SyscallSources {
  readonly linux: ReadonlyMap<string, string>;
  readonly wasi: ReadonlyMap<string, string>;
}

const isExported = (name: string) => /^[A-Z]/.test(name);
const needsAnotherPackage = (code: string) => /\b(?!unsafe\.)\w+\.[A-Za-z]/.test(code);

/**
 * Returns a function that replaces Linux's error numbers in a Go source by WASI's, because Go's standard library
 * compares errors against WASI's numbers.
 */
export function errorRenumbering({ linux, wasi }: SyscallSources): (source: string) => string {
  const numbersIn = (files: ReadonlyMap<string, string>, pattern: RegExp) =>
    [...[...files.values()].join("\n").matchAll(pattern)].map(([, name, n]): [string, number] => [name!, Number(n)]);
  const ofWasi = new Map(numbersIn(wasi, /^\t(E\w+)\s+Errno = (\d+)/gm));
  const numbers = new Map<number, number>();
  for (const [name, number] of numbersIn(linux, /^\t(E\w+)\s+= Errno\((\w+)\)/gm))
    if (ofWasi.has(name)) numbers.set(number, ofWasi.get(name)!);
  return (source) =>
    source.replace(
      /^(\tE\w+\s+= (?:syscall\.)?Errno)\((0x\w+)\)/gm,
      (_, head, number) => `${head}(${numbers.get(Number(number)) ?? 1000 + Number(number)})`,
    );
}

/**
 * Generates the source of the Linux-like `syscall` package, apart from its hand-written files. The package has Linux's
 * constants and types. Each function uses its WebAssembly version if that works. Otherwise, a function that only wraps
 * a system call makes that call, and any other function reports an unsupported call.
 */
export function generateSyscallPackage(sources: SyscallSources): string {
  const renumber = errorRenumbering(sources);
  const ours = new Set(
    simulatedCalls()
      .flatMap(([, source]) => declarationsIn(source))
      .map(({ name }) => name),
  );
  const parts = SHARED_TYPES.map((name) => `type ${name} = wasi.${name}`);
  const ownTypes = new Set<string>();
  for (const source of sources.linux.values())
    for (const { keyword, name, code, start, end } of declarationsIn(source)) {
      if ((keyword !== "const" && keyword !== "type") || needsAnotherPackage(code)) continue;
      if (SHARED_TYPES.includes(name) || (name !== "" && ours.has(name))) continue;
      if (keyword === "type" && name !== "") ownTypes.add(name);
      parts.push(renumber(source.slice(start, end)));
    }
  const namesOwnType = (one: FunctionDeclaration) =>
    one.code
      .slice(0, one.bodyStart - one.start)
      .split(/\W+/)
      .some((word) => ownTypes.has(word));
  const working = new Set(
    [...sources.wasi.values()]
      .flatMap(functionsIn)
      .filter((one) => one.receiver === null && !/\bENOSYS\s*\}$/.test(one.code) && !namesOwnType(one))
      .map(({ name }) => name),
  );
  for (const [file, source] of sources.linux)
    for (const one of functionsIn(source)) {
      const { name, receiver, start, bodyStart, end } = one;
      const isPublic = receiver === null ? isExported(name) && !ours.has(name) : ownTypes.has(receiver);
      if (!isPublic || needsAnotherPackage(one.code.slice(0, bodyStart - start))) continue;
      if (receiver === null && working.has(name) && !namesOwnType(one)) parts.push(`var ${name} = wasi.${name}`);
      else if (file.startsWith("zsyscall_")) parts.push(source.slice(start, end));
      else parts.push(`${source.slice(start, bodyStart)} ${gapBody(one, `Unsupported("syscall.${name}")`)}`);
    }
  const calls = [...[...sources.linux.values()].join("\n").matchAll(/^\tSYS_(\w+)\s+= (\d+)/gm)];
  const names = calls.map(([, name, number]) => `\t${number}: "${name!.toLowerCase()}",\n`);
  const head = 'package syscall\n\nimport (\n\twasi "syscall"\n\t"unsafe"\n)';
  return [head, ...parts, `var callNames = [...]string{\n${names.join("")}}\n`].join("\n\n");
}
