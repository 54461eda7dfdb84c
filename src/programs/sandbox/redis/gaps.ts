// What a real Redis has and this one lacks. The client gets an error, and the run is undecided.
import { ErrorReply } from "./reply.ts";

/** The error for a gap. Its name is the one that reports show, and that `allowUnsupported` takes. */
export class Unsupported extends ErrorReply {
  readonly gap: string;
  constructor(gap: string, message = `ERR ${gap} cannot be simulated`) {
    super(message);
    this.gap = gap;
  }
}

/** An unknown subcommand may be one of a later Redis, so it is a gap rather than the program's mistake. */
export function unknownSubcommand(command: string, action: string): Unsupported {
  const message = `ERR unknown subcommand '${action}'. Try ${command} HELP.`;
  return new Unsupported(`${command} ${action.toUpperCase()}`, message);
}

const CONDITIONS = ["IFEQ", "IFNE", "IFDEQ", "IFDNE"];
const REFERENCES = ["KEEPREF", "DELREF", "ACKED"];

/** Options of real commands that the parsers here reject. */
const MISSING_OPTIONS: Readonly<Record<string, readonly string[]>> = {
  SET: CONDITIONS,
  COPY: ["DB"],
  XADD: [...REFERENCES, "IDMP", "IDMPAUTO"],
  XTRIM: REFERENCES,
  XREADGROUP: ["CLAIM"],
  XCLAIM: ["IDLE", "TIME", "RETRYCOUNT", "FORCE", "LASTID"],
  XGROUP: ["ENTRIESREAD"],
  XINFO: ["FULL"],
  ...Object.fromEntries(["ZUNION", "ZINTER", "ZUNIONSTORE", "ZINTERSTORE"].map((name) => [name, ["COUNT"]])),
};

/** The gap behind the error that a command has got; null: a real Redis refuses the command, too. */
export function gapOf([name, ...args]: readonly string[], error: ErrorReply): string | null {
  if (error instanceof Unsupported) return error.gap;
  const command = name!.toUpperCase();
  if (!Object.hasOwn(MISSING_OPTIONS, command) || !error.message.startsWith("ERR")) return null;
  const option = MISSING_OPTIONS[command]!.find((one) => args.slice(1).some((arg) => arg.toUpperCase() === one));
  return option === undefined ? null : `${command} ${option}`;
}
