// CONFIG GET and CONFIG SET.
import { matchesGlob } from "./call.ts";
import { Unsupported, unknownSubcommand } from "./gaps.ts";
import { ErrorReply, MapReply, OK, type Reply } from "./reply.ts";

/** The Redis settings that have no effect that a client could notice in the simulation, with their defaults. */
const WITHOUT_EFFECT = {
  loglevel: "notice",
  "slowlog-log-slower-than": "10000",
  "slowlog-max-len": "128",
  "latency-monitor-threshold": "0",
  // There is no limit of memory, so no policy ever applies.
  "maxmemory-policy": "noeviction",
  "stop-writes-on-bgsave-error": "yes",
};

export function initialSettings(appendfsync: string | undefined): Map<string, string> {
  const fixed = { "notify-keyspace-events": "", databases: "16", save: "", maxmemory: "0", timeout: "0" };
  const log = { appendonly: appendfsync === undefined ? "no" : "yes", appendfsync: appendfsync ?? "everysec" };
  return new Map(Object.entries({ ...WITHOUT_EFFECT, ...fixed, ...log }));
}

function get(settings: ReadonlyMap<string, string>, patterns: readonly string[]): Reply {
  const found = patterns.flatMap((pattern) => {
    const matches = matchesGlob(pattern.toLowerCase());
    const some = [...settings].filter(([name]) => matches(name));
    if (some.length === 0) throw new Unsupported(`CONFIG GET ${pattern}`);
    return some;
  });
  return new MapReply(new Map(found));
}

function set(settings: Map<string, string>, args: readonly string[]): Reply {
  const changes = args.flatMap((name, i) => (i % 2 === 0 ? [[name.toLowerCase(), args[i + 1]!] as const] : []));
  for (const [name, value] of changes)
    if (!Object.hasOwn(WITHOUT_EFFECT, name) && settings.get(name) !== value)
      throw new Unsupported(`CONFIG SET ${name}`);
  for (const [name, value] of changes) settings.set(name, value);
  return OK;
}

/** Implements CONFIG. Changing a setting that would have an effect in a real Redis is reported as unsupported. */
export function configure(settings: Map<string, string>, [action = "", ...args]: readonly string[]): Reply {
  const verb = action.toLowerCase();
  if (verb === "resetstat") return OK;
  if (verb !== "get" && verb !== "set") throw unknownSubcommand("CONFIG", action);
  if (args.length === 0 || (verb === "set" && args.length % 2 === 1))
    throw new ErrorReply(`ERR wrong number of arguments for 'config|${verb}' command`);
  return verb === "get" ? get(settings, args) : set(settings, args);
}
