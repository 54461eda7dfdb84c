/**
 * Lua code that turns the globals of Lua 5.3 into those that a Redis script sees, and returns the script's environment.
 * As in Redis 7, scripts can change neither globals nor libraries, so all scripts can share one Lua state.
 */
export const PRELUDE = `
  local unsupported, translate, addressOf, JSON_NULL = ...
  local raw = {
    load = load, pcall = pcall, rawset = rawset, rawget = rawget, setmetatable = setmetatable, getmetatable = getmetatable,
    tostring = tostring, tonumber = tonumber, insert = table.insert, remove = table.remove, xpcall = xpcall,
    next = next, len = rawlen,
  }
  local backing, environment = {}, nil

  local function refuse() error("Attempt to modify a readonly table", 2) end
  local function readonly(fields)
    local view = raw.setmetatable({}, {
      __index = fields, __newindex = refuse, __metatable = false,
    })
    backing[view] = fields
    return view
  end
  local function lacking(name) return function() error(unsupported(name), 2) end end

  function rawset(table, key, value) if backing[table] then refuse() end return raw.rawset(table, key, value) end
  function rawget(table, key) return raw.rawget(backing[table] or table, key) end
  function setmetatable(table, meta) if backing[table] then refuse() end return raw.setmetatable(table, meta) end
  -- Lua 5.1 visits the items of a list first and in order, and fengari visits all keys as they were added.
  local function sortKeys(table)
    local key, length = nil, raw.len(table)
    for i = 1, length do
      key = raw.next(table, key)
      if key ~= i then
        local keys, items = {}, {}
        for one, item in raw.next, table do keys[#keys + 1], items[one] = one, item end
        for _, one in ipairs(keys) do raw.rawset(table, one, nil) end
        for at = 1, length do raw.rawset(table, at, items[at]) end
        for _, one in ipairs(keys) do raw.rawset(table, one, items[one]) end
        return
      end
    end
  end
  function next(table, key)
    if key == nil and type(table) == "table" then sortKeys(table) end
    return raw.next(backing[table] or table, key)
  end
  function pairs(table)
    if type(table) ~= "table" then error("bad argument #1 to 'pairs' (table expected, got " .. type(table) .. ")", 2) end
    return next, table, nil
  end
  function loadstring(text, name) return raw.load(translate(text), name, "t", environment) end
  local function withText(ok, ...)
    local failure = ...
    if not ok and type(failure) == "table" and type(failure.err) == "string" then return false, failure.err end
    return ok, ...
  end
  function pcall(...) return withText(raw.pcall(...)) end
  function xpcall(body, handler) return raw.xpcall(body, handler) end
  function tostring(...)
    local value = ...
    if type(value) == "number" then return value .. "" end
    if value == JSON_NULL then return "userdata: (nil)" end
    local text = raw.tostring(...)
    return type(value) ~= "string" and text:match("^%a+: 0x") and addressOf(text) or text
  end
  function tonumber(value, base)
    if base == nil or base == 10 then return raw.tonumber(value) end
    local digits, sum = tostring(value):lower():match(base == 16 and "^%s*0?x?(%w+)%s*$" or "^%s*(%w+)%s*$"), 0
    if value == "0" then return 0 elseif not digits then return nil end
    for digit in digits:gmatch(".") do
      local worth = raw.tonumber(digit, 36)
      if worth >= base then return nil end
      sum = sum * base + worth
    end
    return sum
  end

  function table.getn(list) return #list end
  function table.maxn(list)
    local most = 0
    for key in next, list do if type(key) == "number" and key > most then most = key end end
    return most
  end
  function table.insert(list, ...)
    local at, item = ...
    if select("#", ...) == 2 and at > #list + 1 then list[at] = item else raw.insert(list, ...) end
  end
  function table.remove(list, at)
    if (at or #list) >= 1 and (at or #list) <= #list then return raw.remove(list, at or #list) end
  end
  function table.foreach(all, visit)
    for key, item in pairs(all) do local result = visit(key, item) if result ~= nil then return result end end
  end
  function table.foreachi(list, visit)
    for i = 1, #list do local result = visit(i, list[i]) if result ~= nil then return result end end
  end
  local unpackAll = table.unpack
  function unpack(list, from, to)
    if type(list) ~= "table" then error("bad argument #1 to 'unpack' (table expected, got " .. type(list) .. ")", 2) end
    if (to or #list) - (from or 1) >= 7999 then error("too many results to unpack", 2) end
    return unpackAll(list, from, to)
  end
  string.gfind = string.gmatch

  function redis.call(...)
    local reply = redis.pcall(...)
    if type(reply) == "table" and reply.err then error(reply) end
    return reply
  end
  function redis.error_reply(text) text = text:gsub("^-", "") return { err = text:find(" ") and text or "ERR " .. text } end
  function redis.status_reply(text) return { ok = text } end
  function redis.log() end
  function redis.replicate_commands() return true end
  function redis.acl_check_cmd() return true end
  function redis.setresp(version) if version ~= 2 then lacking("redis.setresp")() end end
  function redis.set_repl(targets) if targets % 2 == 0 then lacking("redis.set_repl")() end end
  redis.LOG_DEBUG, redis.LOG_VERBOSE, redis.LOG_NOTICE, redis.LOG_WARNING = 0, 1, 2, 3
  redis.REPL_NONE, redis.REPL_AOF, redis.REPL_SLAVE, redis.REPL_REPLICA, redis.REPL_ALL = 0, 1, 2, 2, 3
  cjson.null = JSON_NULL

  os, struct, _VERSION = {}, {}, "Lua 5.1"
  local function each(names, visit)
    for name in names:gmatch("%S+") do
      local library, key = name:match("(%w+)%.(.+)")
      visit(library and _G[library] or _G, key or name, name)
    end
  end
  each([[load getfenv setfenv gcinfo collectgarbage os.clock string.dump struct.pack struct.unpack struct.size
    cmsgpack.unpack_one cmsgpack.unpack_limit cjson.new cjson.encode_sparse_array cjson.encode_max_depth
    cjson.decode_max_depth cjson.encode_number_precision cjson.encode_keep_buffer cjson.encode_invalid_numbers
    cjson.decode_invalid_numbers cjson.decode_array_with_array_mt redis.breakpoint redis.debug]],
    function(library, key, name) library[key] = lacking(name) end)
  each([[io require dofile loadfile package debug print utf8 rawlen fengari table.unpack table.pack table.move
    math.tointeger math.type math.ult math.maxinteger math.mininteger string.pack string.unpack string.packsize
    coroutine.isyieldable]],
    function(library, key) library[key] = nil end)

  local globals = {}
  for name, value in pairs(_G) do globals[name] = type(value) == "table" and readonly(value) or value end
  raw.getmetatable("").__metatable = readonly({ __index = globals.string })
  environment = readonly(raw.setmetatable(globals, {
    __index = function(_, name) error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2) end,
  }))
  globals._G = environment
  return environment, globals
`;
