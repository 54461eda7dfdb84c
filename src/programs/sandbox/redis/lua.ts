// Lua for scripts. No script can leave anything to the next one, and so the engine stays in a worker.
import "./lua/modulo.ts";
import { CJSON, CMSGPACK } from "./lua/codecs.ts";
import { translateError, translateSource, useDoubles } from "./lua/dialect.ts";
import { BIT, MATH, STRING, seedGenerator } from "./lua/libraries.ts";
import { PRELUDE } from "./lua/prelude.ts";
import {
  bytesOf,
  JSON_NULL,
  type LuaFunction,
  type LuaValue,
  lauxlib,
  lua,
  lualib,
  placesOf,
  push,
  returning,
  type State,
  stringAt,
  textOf,
  valueAt,
} from "./lua/stack.ts";
import { castToInteger } from "./printf.ts";
import { ErrorReply, formatDouble, type Reply, Status } from "./reply.ts";
import { type Lua, type Script, sha1Of } from "./scripts.ts";
import { VERSION } from "./version.ts";

/**
 * The most Lua instructions that a script may run. A real Redis would answer BUSY to other clients during a longer
 * script. That is unsupported here, because virtual time does not advance while a script runs.
 */
const INSTRUCTIONS_MAX = 20_000_000;
const ENDLESS = "a Lua script of more than 20 million instructions";

/** The script that runs now. */
let running: {
  readonly script: Script;
  readonly call: (command: readonly string[]) => Reply;
  /**
   * The addresses that `tostring` has returned for tables in this script. A table's position in this list replaces its
   * address, because fengari's own addresses depend on earlier scripts.
   */
  readonly addresses: string[];
  /** The line of the script at which it failed. */
  line: number;
};

/** Converts a Redis reply to the Lua value that a script sees. As in Redis, null becomes false. */
function toLua(reply: Reply): LuaValue {
  if (reply === null) return false;
  if (typeof reply === "bigint") return Number(reply);
  if (typeof reply !== "object") return reply;
  if (!("kind" in reply)) return Array.from(reply, toLua);
  switch (reply.kind) {
    case "nothing":
      return false;
    case "double":
      return formatDouble(reply.value);
    case "set":
      return toLua(reply.items);
    case "status":
      return new Map([["ok", reply.text]]);
    case "failure":
      return new Map([["err", reply.message]]);
    default:
      return toLua(reply.kind === "listed map" ? reply.pairs : reply.pairs.flat());
  }
}

/** Converts a script's Lua result to a Redis reply. */
function replyOf(value: LuaValue): Reply {
  if (typeof value === "string") return value;
  if (typeof value === "number") return castToInteger(value);
  if (!(value instanceof Map)) return value === true ? 1 : null;
  const error = value.get("err");
  const status = value.get("ok");
  if (typeof error === "string") return new ErrorReply(error);
  if (typeof status === "string") return new Status(status.replace(/[\r\n]/g, " "));
  for (const type of ["double", "big_number", "verbatim_string", "map", "set"])
    if (value.has(type)) running.script.reportGap(`a Lua reply with the field ${type}`);
  const items: Reply[] = [];
  while (value.has(items.length + 1)) items.push(replyOf(value.get(items.length + 1)!));
  return items;
}

function callRedis(state: State): Reply {
  const words = placesOf(state).map((at) => valueAt(state, at));
  if (words.length === 0) return new ErrorReply("ERR Please specify at least one argument for this redis lib call");
  if (!words.every((word) => typeof word === "string" || typeof word === "number"))
    return new ErrorReply("ERR Lua redis lib command arguments must be strings or integers");
  return running.call(words.map((word) => (typeof word === "number" ? formatDouble(word) : word)));
}

const LIBRARIES: Readonly<Record<string, Readonly<Record<string, LuaFunction | LuaValue>>>> = {
  redis: {
    pcall: returning((state) => [toLua(callRedis(state))]),
    sha1hex: returning((state) => [sha1Of(stringAt(state, 1))]),
    REDIS_VERSION: VERSION,
    REDIS_VERSION_NUM: VERSION.split(".").reduce((sum, part) => sum * 256 + Number(part), 0),
  },
  cjson: CJSON,
  cmsgpack: CMSGPACK,
  math: MATH,
  bit: BIT,
  string: STRING,
};

const PRELUDE_ARGUMENTS: readonly LuaFunction[] = [
  returning((state) => {
    running.script.reportGap(stringAt(state, 1));
    return [`${stringAt(state, 1)} cannot be simulated`];
  }),
  returning((state) => [translateSource(stringAt(state, 1))]),
  returning((state) => {
    const text = stringAt(state, 1);
    const { addresses } = running;
    const place = addresses.indexOf(text) + 1 || addresses.push(text);
    return [text.replace(/0x.*/, `0x${place.toString(16).padStart(8, "0")}`)];
  }),
];

// The stack indexes of four values that stay at the bottom of the Lua stack.
const ENVIRONMENT = 1;
const GLOBALS = 2;
const COMPILED = 3;
const ON_ERROR = 4;

function noteLine(state: State): number {
  const frame = new lua.lua_Debug();
  for (let level = 1; lua.lua_getstack(state, level, frame); level++) {
    lua.lua_getinfo(state, bytesOf("Sl"), frame);
    if (textOf(frame.source) !== "@user_script") continue;
    running.line = frame.currentline;
    break;
  }
  return 1;
}

function createState(): State {
  useDoubles();
  const state = lauxlib.luaL_newstate();
  lualib.luaL_openlibs(state);
  for (const [name, members] of Object.entries(LIBRARIES)) {
    lua.lua_pushglobaltable(state);
    lauxlib.luaL_getsubtable(state, 1, bytesOf(name));
    for (const [key, member] of Object.entries(members)) {
      if (typeof member === "function") lua.lua_pushcfunction(state, member);
      else push(state, member);
      lua.lua_setfield(state, 2, bytesOf(key));
    }
    lua.lua_settop(state, 0);
  }
  lauxlib.luaL_loadbuffer(state, bytesOf(PRELUDE), PRELUDE.length, bytesOf("=redis"));
  for (const argument of PRELUDE_ARGUMENTS) lua.lua_pushcfunction(state, argument);
  push(state, JSON_NULL);
  lua.lua_call(state, PRELUDE_ARGUMENTS.length + 1, 2);
  lua.lua_newtable(state);
  lua.lua_pushcfunction(state, noteLine);
  return state;
}

let shared: State | undefined;

/**
 * Compiles a Lua script, or takes it from the cache, and calls `use` with the compiled function on top of the Lua
 * stack. Returns the result of `use`, or an error reply if the script does not compile.
 */
function withCompiled<T>({ text, sha }: Pick<Script, "text" | "sha">, use: (state: State) => T): T | ErrorReply {
  shared ??= createState();
  const state = shared;
  try {
    if (lua.lua_getfield(state, COMPILED, bytesOf(sha)) === lua.LUA_TNIL) {
      const source = bytesOf(translateSource(text.replace(/^#!.*/, "")));
      if (lauxlib.luaL_loadbufferx(state, source, source.length, bytesOf("@user_script"), bytesOf("t")) !== lua.LUA_OK)
        return new ErrorReply(`ERR Error compiling script (new function): ${stringAt(state, -1)}`);
      lua.lua_pushvalue(state, -1);
      lua.lua_setfield(state, COMPILED, bytesOf(sha));
    }
    lua.lua_pushvalue(state, ENVIRONMENT);
    lua.lua_setupvalue(state, -2, 1);
    return use(state);
  } finally {
    lua.lua_settop(state, ON_ERROR);
  }
}

function endScript(state: State): void {
  running.script.reportGap(ENDLESS);
  // From now on each instruction fails, so that no `pcall` can go on.
  lua.lua_sethook(state, endScript, lua.LUA_MASKCOUNT, 1);
  lauxlib.luaL_error(state, bytesOf(`${ENDLESS} cannot be simulated`));
}

function run(script: Script, call: (command: readonly string[]) => Reply): Reply {
  return withCompiled(script, (state) => {
    running = { script, call, addresses: [], line: 1 };
    seedGenerator(script.seed);
    for (const [name, items] of Object.entries({ KEYS: script.keys, ARGV: script.args })) {
      push(state, items);
      lua.lua_setfield(state, GLOBALS, bytesOf(name));
    }
    lua.lua_sethook(state, endScript, lua.LUA_MASKCOUNT, INSTRUCTIONS_MAX);
    const hasFailed = lua.lua_pcall(state, 0, 1, ON_ERROR) !== lua.LUA_OK;
    lua.lua_sethook(state, null, 0, 0);
    const result = resultOf(state);
    if (!hasFailed) return replyOf(result);
    const message = result instanceof Map ? result.get("err") : `ERR ${translateError(String(result))}`;
    return new ErrorReply(`${String(message)} script: ${script.sha}, on @user_script:${running.line}.`);
  });
}

function resultOf(state: State): LuaValue {
  try {
    return valueAt(state, -1);
  } catch {
    // A table that contains itself.
    return new Map([["err", "ERR reached lua stack limit"]]);
  }
}

export const engine: Lua = { run, compile: (script) => withCompiled(script, () => null) };
