// The parts of the running Node that a realm gets: the sources of its library, the pure bindings, and some classes.
import asyncHooks, { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import buffer from "node:buffer";
import crypto from "node:crypto";
import fs from "node:fs";
import { builtinModules, createRequire, isBuiltin } from "node:module";
import { BlockList, SocketAddress } from "node:net";
import os from "node:os";
import path from "node:path";
import process from "node:process";
import url from "node:url";
import * as util from "node:util";
import vm from "node:vm";
import zlib from "node:zlib";
import { inScope, isInScope, onLeavingScope } from "../../../engine/simulator/scope/index.ts";
import { realProcess } from "../../../engine/simulator/scope/shared.ts";
import { seededCrypto, viewOf } from "./crypto.ts";
import { apiMembersOf, withoutWarnings } from "./surface.ts";

const require = createRequire(import.meta.url);

type Method = (...args: unknown[]) => unknown;

/** Node's private parser of http. The constants `kOn…` of its class are the indexes of its callbacks. */
type NativeParser = Record<string | number, Method>;
type NativeParserClass = (new () => NativeParser) & Record<`kOn${string}` | "REQUEST", number>;

const failures: string[] = [];

/**
 * The reasons why this version of Node cannot run simulated programs. Empty if no reason is known. The rest of seatrial
 * works either way.
 */
export const PLATFORM_FAILURES: readonly string[] = failures;

/**
 * Returns one of Node's private APIs, as obtained by `take`. If this version of Node does not provide it, records the
 * failure and returns an empty object.
 */
function takePrivate<T>(name: string, take: () => Record<string, T>): Readonly<Record<string, T>> {
  try {
    return withoutWarnings(take);
  } catch (error) {
    failures.push(`${name}: ${(error as Error).message}`);
    return {};
  }
}

/**
 * Returns one of Node's native bindings that touch nothing outside the process. `process.binding` is deprecated, but is
 * the only way to get them.
 */
function takeBinding<T>(name: "natives" | "uv" | "zlib") {
  const node = process as unknown as { binding(name: string): Record<string, T> };
  return takePrivate(`the binding ${name}`, () => node.binding(name));
}

/**
 * Returns the HTTP parser binding for realms. `process.binding` does not offer it, but Node's library exports the
 * parser class.
 */
function httpParser(): Record<string, unknown> {
  // biome-ignore lint/style/useNodejsImportProtocol: node: has no such name
  const { HTTPParser } = require("_http_common") as { HTTPParser: NativeParserClass };
  const { METHODS } = require("node:http") as typeof import("node:http");
  const allMethods = methodsByNumber(HTTPParser, METHODS);
  return { HTTPParser: parserThatEnds(HTTPParser), allMethods, methods: allMethods.filter(Boolean) };
}

/**
 * Returns a wrapper class for Node's HTTP parser that does not leak realms. Node keeps a parser, and everything that it
 * references, alive until it is closed, and the realm of a killed process never closes its parsers. So the native
 * parser holds no reference to the realm: it calls back only while one of its methods runs, and it is closed once the
 * realm's wrapper has been garbage collected.
 */
function parserThatEnds(HTTPParser: NativeParserClass): new () => { initialize(...args: unknown[]): void } {
  const outside = AsyncLocalStorage.snapshot();
  const ended = new FinalizationRegistry((inner: NativeParser) => void inner.close());
  let running: Parser | null = null;
  class Inner extends (HTTPParser as new () => NativeParser) {}
  class Parser {
    readonly inner = outside(() => new Inner());
    context = new AsyncResource("HTTPPARSER");
    /** Defined by the realm's subclass. The kernel of Go programs uses this class without one. */
    declare readonly beforeCallback?: (event: number, args: readonly unknown[]) => readonly unknown[];
    constructor() {
      ended.register(this, this.inner, this);
    }
    initialize(type: number, _resource: object, ...limits: readonly number[]): void {
      this.context = new AsyncResource("HTTPPARSER");
      outside(() => this.inner.initialize(type, {}, ...limits));
    }
    close(): void {
      ended.unregister(this);
      this.inner.close();
    }
  }
  Object.setPrototypeOf(Parser, HTTPParser);
  for (const name of Object.getOwnPropertyNames(HTTPParser.prototype)) {
    if (Object.hasOwn(Parser.prototype, name)) continue;
    (Parser.prototype as unknown as NativeParser)[name] = function (this: Parser, ...args: readonly unknown[]) {
      const before = running;
      running = this;
      try {
        return this.inner[name](...args);
      } finally {
        running = before;
      }
    };
  }
  for (const [, event] of Object.entries(HTTPParser).filter(([name]) => name.startsWith("kOn")))
    Inner.prototype[event] = (...args: readonly unknown[]) => {
      const callback = (running as unknown as NativeParser)[event];
      const own = running!.beforeCallback?.(event as number, args) ?? args;
      return typeof callback === "function" ? running!.context.runInAsyncScope(callback, running, ...own) : 0;
    };
  return Parser;
}

/**
 * Returns the HTTP method names, indexed by the numbers that Node's parser uses for them. No version of Node exposes
 * this mapping, so it is found by parsing a request with each method.
 */
function methodsByNumber(HTTPParser: NativeParserClass, names: readonly string[]): readonly string[] {
  const methods: string[] = [];
  for (const name of names) {
    const parser = new HTTPParser();
    parser.initialize(HTTPParser.REQUEST, {});
    parser[HTTPParser.kOnHeadersComplete | 0] = (...args: readonly unknown[]) => {
      methods[args[3] as number] = name;
    };
    parser.execute(Buffer.from(`${name} ${name === "CONNECT" ? "a:1" : "/"} HTTP/1.1\r\nhost: a\r\n\r\n`));
  }
  return methods;
}

const NATIVES = takeBinding("natives");
const PARAMETERS = "exports,require,module,process,internalBinding,primordials";

/** Matches the modules of Node's library that no realm needs. They make up most of the library's size. */
const UNWANTED =
  /^internal\/(deps\/(?!undici|cjs|minimatch)|bootstrap|main|test|v8_prof|debugger|per_context\/(dom|mess))/;

const MODULES = Object.entries(NATIVES).filter(
  (entry): entry is [string, string] => typeof entry[1] === "string" && !UNWANTED.test(entry[0]),
);

/** The file name of {@link nodeLibrary} in V8's stack frames. */
export const LIBRARY_FILE = "node:lib";

let library: vm.Script | undefined;
let lineCounts: readonly number[] | undefined;

/**
 * Returns all of Node's library as one script, which evaluates to a function for each module. It has to be a single
 * script that is evaluated before anything runs, because Node drains a realm's microtask queue whenever a script
 * finishes, which must not happen in the middle of a callback. Only a thread that starts a realm pays for compiling it.
 */
export function nodeLibrary(): vm.Script {
  library ??= new vm.Script(`({${MODULES.map(wrapModule).join(",\n")}})`, { filename: LIBRARY_FILE });
  return library;
}

/** Returns the module and the line that Node names for a line of {@link nodeLibrary}, such as `node:fs:519`. */
export function placeInLibrary(line: number): string {
  lineCounts ??= MODULES.map((module) => wrapModule(module).split("\n").length);
  let index = 0;
  while (line > lineCounts[index]!) line -= lineCounts[index++]!;
  return `node:${MODULES[index]![0]}:${line}`;
}

function wrapModule([name, source]: readonly [string, string]): string {
  const parameters = name.endsWith("/primordials")
    ? "exports,primordials,privateSymbols,perIsolateSymbols"
    : PARAMETERS;
  return `${JSON.stringify(name)}:function(${parameters}){${source}\n}`;
}

/**
 * The names of the global classes and functions that all simulated processes (realms) take from the real Node process,
 * instead of having their own.
 */
const SHARED = [
  ..."Uint8Array ArrayBuffer SharedArrayBuffer Int8Array Uint8ClampedArray Uint16Array Int16Array".split(" "),
  ..."Uint32Array Int32Array Float32Array Float64Array BigInt64Array BigUint64Array URL".split(" "),
  ..."URLSearchParams TextEncoder TextDecoder Buffer atob btoa structuredClone DOMException Blob File".split(" "),
  ..."URLPattern QuotaExceededError".split(" "),
].filter((name) => name in globalThis);

let unhandled: { readonly reason: unknown; readonly promise: unknown }[] = [];
let isListening = false;

/**
 * Returns the pending unhandled promise rejections of realms. Node reports them to the real process only after its own
 * ticks have run, so this runs those ticks now.
 */
function unhandledRejections(): typeof unhandled {
  if (!isInScope()) return inScope(unhandledRejections);
  if (!isListening) listenInScope();
  unhandled = [];
  (realProcess as unknown as { _tickCallback(): void })._tickCallback();
  return unhandled;
}

/** A listener that stayed would hide the unhandled rejections of the user's own code. */
function listenInScope(): void {
  const listener = (reason: unknown, promise: unknown) => void unhandled.push({ reason, promise });
  realProcess!.on("unhandledRejection", listener);
  isListening = true;
  onLeavingScope(() => {
    realProcess!.off("unhandledRejection", listener);
    isListening = false;
  });
}

const wasm = new Map<string, unknown>();

/**
 * Compiles a WebAssembly module, only once per worker, and returns a clone. Each realm gets its own clone, so that it
 * can give the object its own class.
 */
function compileWasm(bytes: ArrayBuffer | ArrayBufferView): unknown {
  const view = viewOf(bytes);
  const key = crypto.createHash("sha1").update(view).digest("hex");
  const { Module } = Reflect.get(globalThis, "WebAssembly") as { Module: new (bytes: Uint8Array) => unknown };
  return structuredClone(wasm.getOrInsertComputed(key, () => new Module(view)));
}

const { constants: ofOs, ...restOfOs } = os;

/**
 * The modules, native bindings and helpers of the real Node process that are passed into the JavaScript realm of each
 * simulated process. They are the same for every realm.
 */
export const HOST_SERVICES = {
  buffer,
  string_decoder: require("node:string_decoder") as unknown,
  path,
  url,
  querystring: require("node:querystring") as unknown,
  punycode: {},
  addressClasses: { BlockList, SocketAddress },
  vm,
  isBuiltin,
  builtinModules,
  membersOf: apiMembersOf,
  version: process.version,
  versions: process.versions,
  asyncHooks,
  crypto: seededCrypto,
  globals: Object.fromEntries(SHARED.map((name) => [name, Reflect.get(globalThis, name)])) as Pick<
    typeof globalThis,
    "structuredClone" | "DOMException"
  >,
  uv: takeBinding<number>("uv"),
  httpParser: takePrivate("the parser of http", httpParser),
  zlibBinding: takeBinding<new () => { init(...args: unknown[]): unknown; writeSync: Method }>("zlib"),
  types: util.types,
  errorClasses: { Error, RangeError, SyntaxError, TypeError, URIError },
  errorMap: () => util.getSystemErrorMap(),
  constants: { os: ofOs, fs: fs.constants, zlib: zlib.constants, crypto: crypto.constants, trace: {} },
  inspecting: {
    ...util,
    getStringWidth: (text: string) => text.length,
    isError: util.types.isNativeError,
    identicalSequenceRange: () => ({ len: 0, offset: 0 }),
  } as unknown as typeof util & { readonly getSystemErrorMessage?: Method },
  os: (hostname: string): object => ({
    ...restOfOs,
    constants: ofOs,
    hostname: () => hostname,
    cpus: () => [{ model: "simulated", speed: 1000, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } }],
    // The real versions of these functions would reveal details of the real machine, or return folders that the
    // simulated disk lacks.
    tmpdir: () => "/tmp",
    homedir: () => "/data",
    userInfo: () => ({ uid: 1000, gid: 1000, username: "node", homedir: "/data", shell: null }),
    platform: () => "linux",
    type: () => "Linux",
    arch: () => "x64",
    machine: () => "x86_64",
    release: () => "6.0.0",
    version: () => "simulated",
    availableParallelism: () => 1,
    loadavg: () => [0, 0, 0],
    uptime: () => 1,
    freemem: () => 1e9,
    totalmem: () => 2e9,
  }),
  unhandledRejections,
  compileWasm,
};
