// The command lines with which the hosts of a Go server form a group, guessed from the flags that its source defines.

export interface CommandLines {
  readonly args: readonly string[];
  /** The command line of the first host, if it differs because the others join it. */
  readonly firstArgs: readonly string[] | null;
  /** The port of the HTTP API, if a flag tells it. */
  readonly port: number | null;
  /** Whether any flag is about other hosts. */
  readonly hasPeers: boolean;
  /** The names of the flags that get no value. */
  readonly otherFlags: readonly string[];
}

interface Flag {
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

export function guessCommandLines(source: string): CommandLines {
  const flags = flagsIn(source);
  const withRole = (role: Role) => flags.filter((flag) => roleOf(flag) === role);
  const isForPeers = ({ name, usage }: Flag) =>
    /raft|peer|rpc|cluster|^raddr/i.test(name) ||
    (/raft|peer|rpc/i.test(usage) && !/http|api|client/i.test(name + usage));
  const portOf = (flag: Flag) =>
    Number(/(?:^|:)(\d{2,5})$/.exec(flag.initial)?.[1] ?? PORTS[isForPeers(flag) ? "peers" : "clients"]);
  const endpoints = [...withRole("address"), ...withRole("port")].filter(
    ({ name }) => !/metric|prof|debug/i.test(name),
  );
  const [ofPeers, ofClients] = [endpoints.find(isForPeers), endpoints.find((flag) => !isForPeers(flag))];
  const portFor = (wantsPeers: boolean) => {
    const flag = (wantsPeers ? ofPeers : ofClients) ?? endpoints[0];
    return flag === undefined ? PORTS.clients : portOf(flag);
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
        return endpoints.includes(flag) ? String(portOf(flag)) : null;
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
        return HOST_NUMBERS.map((n) => `${prefixOf(n)}${schemeOf(flag)}n${n}:${portFor(true)}`).join();
      }
      case null:
        return null;
    }
  };
  const argsOf = (isFirst: boolean) =>
    flags.flatMap((flag) => (argumentOf(flag, isFirst) === null ? [] : `--${flag.name}=${argumentOf(flag, isFirst)}`));
  // A server's only positional argument is nearly always its data directory.
  const positional = /\bp?flag\.Arg\(0\)/.test(source) ? ["/data"] : [];
  const [args, firstArgs] = [argsOf(false).concat(positional), argsOf(true).concat(positional)];
  return {
    args,
    firstArgs: args.join() === firstArgs.join() ? null : firstArgs,
    port: ofClients === undefined ? null : portOf(ofClients),
    hasPeers: ofPeers !== undefined || [...withRole("join"), ...withRole("peers")].length > 0,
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
function flagsIn(source: string): readonly Flag[] {
  const flags = Array.from(source.matchAll(DEFINITION), ([, type = "", name = "", given = "", usage = ""]): Flag => {
    const constant = /^\w+$/.test(given) ? new RegExp(`\\b${given} *= *("[^"]*"|\\d+)`).exec(source)?.[1] : undefined;
    return { name, type, usage, initial: (constant ?? given).replace(/^"|"$/g, "") };
  });
  return flags.filter((flag) => flag === flags.find(({ name }) => name === flag.name));
}
