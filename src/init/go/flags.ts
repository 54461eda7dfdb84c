// The command lines with which the hosts of a Go server form a group, guessed from the flags that its source defines.
import type { HostSettings } from "../../programs/program-settings.ts";

export interface CommandLines {
  readonly args: readonly string[];
  /** The settings of the hosts that differ. */
  readonly hosts: Readonly<Record<string, HostSettings>>;
  readonly startInOrder: boolean;
  /** Whether the hosts look for each other on localhost. */
  readonly usesLocalhost: boolean;
  /** The port of the HTTP API, if a flag tells it. */
  readonly port: number | null;
  /** The number of hosts. It is 1 unless the command lines tell the hosts about each other. */
  readonly nodes: number;
  /** The names of the flags that get no value. */
  readonly otherFlags: readonly string[];
}

export interface Flag {
  readonly name: string;
  /** The part of the defining function's name that tells the type, such as `String` or `Uint64`. */
  readonly type: string;
  readonly initial: string;
  readonly usage: string;
}

type Role = "id" | "address" | "port" | "join" | "bootstrap" | "peers" | "directory";

/** The roles of flags by their names in lower case, without separators. The first that matches counts. */
const ROLES: readonly (readonly [Role, RegExp])[] = [
  ["bootstrap", /bootstrap$|^(is)?(leader|first|single|init)$/],
  ["join", /join|^leader(addr(ess)?)?$|^seed$/],
  ["peers", /(peers|members|nodes|servers|seeds|cluster|addrs|addresses)$/],
  ["id", /^(node|raft|server|member|local|my|self)?(id|name)$|^node$/],
  ["directory", /dir$|^(data|db|storage|store)(path)?$/],
  ["port", /(?<!trans|ex|(?<!secu|sto)re|im|sup)port$/],
  ["address", /addr|bind|listen|advertise|^(http|raft|api)$/],
];

const DEFINITION =
  /\.(String|Bool|U?[iI]nt\d*)(?:Slice|Array)?(?:Var)?P?\(\s*(?:&[\w.]+,\s*)?"([\w.-]+)",\s*(?:"\w?",\s*(?="[^"]*",\s*"|[^"\s]))?("[^"]*"|[^,]*),\s*["`]([^"`]*)/g;

const HOST_NUMBERS = [1, 2, 3];
const PORTS = { clients: 8080, peers: 7000 };

/** Matches an address on localhost that the source completes with a port. */
const BUILT_LOCAL_ADDRESS = /(localhost|127\.0\.0\.1)(:%|:" *\+)/;

function isForPeers({ name, usage }: Flag): boolean {
  return (
    /raft|peer|rpc|cluster|^raddr/i.test(name) ||
    (/raft|peer|rpc/i.test(usage) && !/http|api|client/i.test(name + usage))
  );
}

/** Returns the flags that say where the program listens. */
export function endpointsAmong(flags: readonly Flag[]) {
  const endpoints = ["address", "port"]
    .flatMap((role) => flags.filter((flag) => roleOf(flag) === role))
    .filter(({ name }) => !/metric|prof|debug/i.test(name));
  const open = endpoints.filter((flag) => !isForPeers(flag));
  const ofClients =
    open.find(({ name, usage }) => /http(?!s|:)|api|client|gateway/i.test(`${name} ${usage}`)) ?? open[0];
  return { endpoints, ofPeers: endpoints.find(isForPeers), ofClients };
}

/** Returns the port of a value such as `80` or `host:80`. */
export function portInValue(value = ""): number | null {
  return Number(/(?:^|:)(\d{2,5})$/.exec(value)?.[1]) || null;
}

export function guessCommandLines(source: string): CommandLines {
  const flags = flagsIn(source);
  const withRole = (role: Role) => flags.filter((flag) => roleOf(flag) === role);
  const { endpoints, ofPeers, ofClients } = endpointsAmong(flags);
  const hasPeers = [...withRole("join"), ...withRole("peers")].length > 0;
  const usesLocalhost =
    hasPeers && ofPeers !== undefined && roleOf(ofPeers) === "port" && BUILT_LOCAL_ADDRESS.test(source);
  const portOf = (flag: Flag, host: number | string = "$(HOST_NUMBER)") => {
    const port = String(portInValue(flag.initial) ?? PORTS[isForPeers(flag) ? "peers" : "clients"]);
    // On localhost, only the port tells hosts apart. Its last digit stays, because other ports often differ only there.
    return usesLocalhost && flag === ofPeers ? `${port.slice(0, -2)}${host}${port.at(-1)}` : port;
  };
  const portFor = (wantsPeers: boolean, host = 1) => {
    const flag = (wantsPeers ? ofPeers : ofClients) ?? endpoints[0];
    return flag === undefined ? PORTS.clients : portOf(flag, host);
  };
  const hasNumbers = withRole("id").some(({ type }) => type !== "String");
  const schemeOf = ({ initial, usage }: Flag) => (`${initial} ${usage}`.includes("http://") ? "http://" : "");
  const argumentOf = (flag: Flag, isFirst: boolean): string | null => {
    const isSwitch = flag.type === "Bool";
    switch (roleOf(flag)) {
      case "id":
        return hasNumbers ? "$(HOST_NUMBER)" : "$(HOSTNAME)";
      case "address":
        return endpoints.includes(flag) ? `${schemeOf(flag)}$(HOSTNAME):${portOf(flag)}` : null;
      case "port":
        return endpoints.includes(flag) ? portOf(flag) : null;
      case "directory":
        return flag.initial === "" ? "/data" : null;
      case "bootstrap":
        return isSwitch && (isFirst || withRole("join").length === 0) ? "true" : null;
      case "join":
        return isFirst || isSwitch ? null : `${schemeOf(flag)}n1:${portFor(/\braft addr/i.test(flag.usage))}`;
      case "peers": {
        const sign = /(?:^|[\s,("])(?:\w+(?=[=@])|\w*(?:\d|id|name))([=@/])\w/i.exec(
          `${flag.initial} ${flag.usage}`,
        )?.[1];
        const prefixOf = (n: number) => (sign === undefined ? "" : `${hasNumbers ? "" : "n"}${n}${sign}`);
        return HOST_NUMBERS.map((n) => `${prefixOf(n)}${schemeOf(flag)}n${n}:${portFor(true, n)}`).join();
      }
      case null:
        return null;
    }
  };
  const argsOf = (isFirst: boolean) =>
    flags.flatMap((flag) => (argumentOf(flag, isFirst) === null ? [] : `--${flag.name}=${argumentOf(flag, isFirst)}`));
  // A server's only positional argument is nearly always its data directory.
  const positional = /\bp?flag\.Arg\(0\)/.test(source) ? ["/data"] : [];
  const args = argsOf(false).concat(positional);
  const firstArgs = argsOf(true).concat(positional);
  const startInOrder = args.join() !== firstArgs.join();
  return {
    args,
    hosts: startInOrder ? { n1: { args: firstArgs } } : {},
    startInOrder,
    usesLocalhost,
    port: ofClients === undefined ? null : Number(portOf(ofClients)),
    nodes: hasPeers ? HOST_NUMBERS.length : 1,
    otherFlags: flags
      .filter((flag) => (argumentOf(flag, false) ?? argumentOf(flag, true)) === null)
      .map(({ name }) => name),
  };
}

function roleOf({ name, type }: Flag): Role | null {
  const role = ROLES.find(([, pattern]) => pattern.test(name.toLowerCase().replace(/[-_.]/g, "")))?.[0] ?? null;
  if (type === "Bool") return role === "bootstrap" ? role : null;
  return type === "String" || role === "id" || role === "port" ? role : null;
}

/** Returns the flags of the packages `flag` and `pflag`. A default that is a constant is looked up. */
export function flagsIn(source: string): readonly Flag[] {
  const flags = Array.from(source.matchAll(DEFINITION), ([, type = "", name = "", given = "", usage = ""]): Flag => {
    const constant = /^\w+$/.test(given) ? new RegExp(`\\b${given} *= *("[^"]*"|\\d+)`).exec(source)?.[1] : undefined;
    return { name, type, usage, initial: (constant ?? given).replace(/^"|"$/g, "") };
  });
  return flags.filter((flag) => flag === flags.find(({ name }) => name === flag.name));
}
