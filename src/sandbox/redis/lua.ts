// Lua for scripts. It keeps nothing between two of them, and so it stays in a worker.
import { decode, encode } from "@msgpack/msgpack";
import fengari from "fengari";
import { ErrorReply, formatDouble, type Reply, Status } from "./reply.ts";
import type { Lua, Script } from "./scripts.ts";

const { lua, lauxlib, lualib } = fengari;
type State = object;

const bytesOf = (text: string) => new Uint8Array(Buffer.from(text, "latin1"));
const stringAt = (state: State, at: number) => Buffer.from(lua.lua_tostring(state, at)).toString("latin1");

/** The globals that scripts for Lua 5.1 expect, and those that Redis adds. */
const PRELUDE = `
  unpack, loadstring, math.pow = table.unpack, load, function(a, b) return a ^ b end
  math.randomseed(0)
  table.getn = function(list) return #list end
  math.mod = math.fmod
  function redis.error_reply(text) return { err = text:find(" ") and text or "ERR " .. text } end
  function redis.status_reply(text) return { ok = text } end
  function redis.log() end
  function redis.setresp() end
  function redis.replicate_commands() return true end
  redis.LOG_DEBUG, redis.LOG_VERBOSE, redis.LOG_NOTICE, redis.LOG_WARNING = 0, 1, 2, 3
  function redis.call(...)
    local reply = redis.pcall(...)
    if type(reply) == "table" and reply.err then error(reply) end
    return reply
  end
  bit = {
    band = function(a, b) return a & b end, bor = function(a, b) return a | b end, bxor = function(a, b) return a ~ b end,
    bnot = function(a) return ~a end, lshift = function(a, n) return a << n end, rshift = function(a, n) return a >> n end,
  }
  os = { clock = os.clock, time = os.time }
  io, require, dofile, loadfile, package, debug = nil, nil, nil, nil, nil, nil
`;

/** Scripts have no global variables of their own: a misspelt name is an error. */
const SEAL = `
  setmetatable(_G, {
    __index = function(_, name) error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2) end,
    __newindex = function() error("Attempt to modify a readonly table", 2) end,
  })
`;

/** Puts a value of a client on the stack: null is false, as Redis has it. */
function pushReply(state: State, reply: Reply): void {
  if (reply === null) lua.lua_pushboolean(state, false);
  else if (typeof reply === "number") lua.lua_pushinteger(state, reply);
  else if (typeof reply === "string") lua.lua_pushstring(state, bytesOf(reply));
  else if (!("kind" in reply)) pushList(state, reply);
  else if (reply.kind === "nothing") lua.lua_pushboolean(state, false);
  else if (reply.kind === "double") lua.lua_pushstring(state, bytesOf(formatDouble(reply.value)));
  else if (reply.kind === "set") pushList(state, reply.items);
  else if (reply.kind === "status") pushField(state, "ok", reply.text);
  else if (reply.kind === "failure") pushField(state, "err", reply.message);
  else pushList(state, reply.kind === "listed map" ? reply.pairs : reply.pairs.flat());
}

function pushField(state: State, name: string, text: string): void {
  lua.lua_newtable(state);
  lua.lua_pushstring(state, bytesOf(text));
  lua.lua_setfield(state, -2, bytesOf(name));
}

function pushList(state: State, items: readonly Reply[]): void {
  lua.lua_newtable(state);
  for (const [i, item] of items.entries()) {
    pushReply(state, item);
    lua.lua_rawseti(state, -2, i + 1);
  }
}

function fieldOf(state: State, at: number, name: string): string | null {
  lua.lua_getfield(state, at, bytesOf(name));
  const text = lua.lua_isstring(state, -1) ? stringAt(state, -1) : null;
  lua.lua_pop(state, 1);
  return text;
}

/** The result of a script, as Redis sends it. */
function replyAt(state: State, at: number): Reply {
  switch (lua.lua_type(state, at)) {
    case lua.LUA_TSTRING:
      return stringAt(state, at);
    case lua.LUA_TNUMBER:
      return Math.trunc(lua.lua_tonumber(state, at));
    case lua.LUA_TBOOLEAN:
      return lua.lua_toboolean(state, at) ? 1 : null;
    case lua.LUA_TTABLE: {
      const table = lua.lua_absindex(state, at);
      const error = fieldOf(state, table, "err");
      if (error !== null) return new ErrorReply(error);
      const status = fieldOf(state, table, "ok");
      if (status !== null) return new Status(status);
      const items: Reply[] = [];
      for (;;) {
        const isEnd = lua.lua_rawgeti(state, table, items.length + 1) === lua.LUA_TNIL;
        if (!isEnd) items.push(replyAt(state, -1));
        lua.lua_pop(state, 1);
        if (isEnd) return items;
      }
    }
    default:
      return null;
  }
}

// ---- cjson and cmsgpack

/** `cjson.null`, which tables can have. */
const NULL = {};
const pushNull = (state: State) => lua.lua_pushlightuserdata(state, NULL);
const pushNil = (state: State) => lua.lua_pushnil(state);

function push(state: State, value: unknown, pushNone: (state: State) => void): void {
  if (value === null || value === undefined) pushNone(state);
  else if (typeof value === "boolean") lua.lua_pushboolean(state, value);
  else if (typeof value === "number")
    Number.isInteger(value) && Math.abs(value) < 2 ** 31
      ? lua.lua_pushinteger(state, value)
      : lua.lua_pushnumber(state, value);
  else if (typeof value === "bigint") lua.lua_pushnumber(state, Number(value));
  else if (typeof value === "string") lua.lua_pushstring(state, new Uint8Array(Buffer.from(value)));
  else if (value instanceof Uint8Array) lua.lua_pushstring(state, new Uint8Array(value));
  else {
    const entries = Array.isArray(value)
      ? value.map((item, i) => [i + 1, item] as const)
      : Object.entries(value as object);
    lua.lua_newtable(state);
    for (const [key, item] of entries) {
      push(state, key, pushNone);
      push(state, item, pushNone);
      lua.lua_rawset(state, -3);
    }
  }
}

function valueAt(state: State, at: number): unknown {
  switch (lua.lua_type(state, at)) {
    case lua.LUA_TSTRING:
      return Buffer.from(stringAt(state, at), "latin1").toString();
    case lua.LUA_TNUMBER:
      return lua.lua_tonumber(state, at);
    case lua.LUA_TBOOLEAN:
      return lua.lua_toboolean(state, at);
    case lua.LUA_TTABLE: {
      const table = lua.lua_absindex(state, at);
      const entries: [unknown, unknown][] = [];
      lua.lua_pushnil(state);
      while (lua.lua_next(state, table) !== 0) {
        entries.push([valueAt(state, -2), valueAt(state, -1)]);
        lua.lua_pop(state, 1);
      }
      const isList = entries.length > 0 && entries.every(([key]) => Number.isInteger(key) && (key as number) > 0);
      if (!isList) return Object.fromEntries(entries);
      const list: unknown[] = [];
      for (const [key, value] of entries) list[(key as number) - 1] = value;
      return Array.from(list, (value) => value ?? null);
    }
    default:
      return null;
  }
}

/** A library of functions that take and return values. */
function library(state: State, name: string, functions: Readonly<Record<string, (state: State) => number>>): void {
  lua.lua_newtable(state);
  for (const [key, fn] of Object.entries(functions)) {
    lua.lua_pushcfunction(state, (own: State) => {
      try {
        return fn(own);
      } catch (error) {
        if (!(error instanceof Error)) throw error;
        lua.lua_pushstring(own, bytesOf(error.message));
        return lua.lua_error(own);
      }
    });
    lua.lua_setfield(state, -2, bytesOf(key));
  }
  if (name === "cjson") {
    lua.lua_pushlightuserdata(state, NULL);
    lua.lua_setfield(state, -2, bytesOf("null"));
  }
  lua.lua_setglobal(state, bytesOf(name));
}

function listOf(state: State, name: string, items: readonly string[]): void {
  pushReply(state, items);
  lua.lua_setglobal(state, bytesOf(name));
}

function argumentsOf(state: State): readonly string[] {
  return Array.from({ length: lua.lua_gettop(state) }, (_, i) => {
    if (!lua.lua_isstring(state, i + 1)) throw new Error("Lua redis lib command arguments must be strings or integers");
    const value = lua.lua_type(state, i + 1) === lua.LUA_TNUMBER ? formatDouble(lua.lua_tonumber(state, i + 1)) : null;
    return value ?? stringAt(state, i + 1);
  });
}

function prepared(call: (command: readonly string[]) => Reply): State {
  const state = lauxlib.luaL_newstate();
  lualib.luaL_openlibs(state);
  library(state, "redis", {
    pcall(own) {
      pushReply(own, call(argumentsOf(own)));
      return 1;
    },
    sha1hex(own) {
      pushReply(own, call(["SCRIPT", "LOAD", stringAt(own, 1)]));
      return 1;
    },
  });
  library(state, "cjson", {
    encode(own) {
      push(own, JSON.stringify(valueAt(own, 1)), pushNull);
      return 1;
    },
    decode(own) {
      push(own, JSON.parse(Buffer.from(stringAt(own, 1), "latin1").toString()), pushNull);
      return 1;
    },
  });
  library(state, "cmsgpack", {
    pack(own) {
      push(own, encode(valueAt(own, 1)), pushNil);
      return 1;
    },
    unpack(own) {
      push(own, decode(bytesOf(stringAt(own, 1))), pushNil);
      return 1;
    },
  });
  lauxlib.luaL_dostring(state, bytesOf(PRELUDE));
  return state;
}

function run({ text, sha, keys, args }: Script, call: (command: readonly string[]) => Reply): Reply {
  const state = prepared(call);
  listOf(state, "KEYS", keys);
  listOf(state, "ARGV", args);
  lauxlib.luaL_dostring(state, bytesOf(SEAL));
  const source = bytesOf(text);
  if (lauxlib.luaL_loadbuffer(state, source, source.length, bytesOf("@user_script")) !== lua.LUA_OK)
    return new ErrorReply(`ERR Error compiling script (new function): ${stringAt(state, -1)}`);
  if (lua.lua_pcall(state, 0, 1, 0) === lua.LUA_OK) return replyAt(state, -1);
  const message = lua.lua_istable(state, -1) ? fieldOf(state, -1, "err") : `ERR ${stringAt(state, -1)}`;
  return new ErrorReply(
    `${message} script: ${sha}, on @user_script:${/user_script:(\d+)/.exec(message ?? "")?.[1] ?? 1}.`,
  );
}

export const engine: Lua = { run };
