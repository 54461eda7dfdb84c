import type { Host, Later } from "./host.ts";
import type { Process, Runtime } from "./process.ts";

/**
 * A message from a supervisor to a process. `runToEnd` tells the process that it is a script, which exits when it has
 * nothing more to do.
 */
export type SupervisorMessage = { readonly kind: "sigterm" | "runToEnd" };

export interface ProgramStatus {
  readonly isListening: boolean;
  /** The TCP ports on which the process listens, in the order in which it has opened them. */
  readonly ports: readonly number[];
  /** The ports that have refused a connection, because they are open only on a loopback address. */
  readonly hiddenPorts: readonly number[];
  /** Some host names whose lookup has failed. */
  readonly unknownNames: readonly string[];
  /** The kind of the last message that the process received from a supervisor, or null if it has received none. */
  readonly told: SupervisorMessage["kind"] | null;
  /** Whether an uncaught error has ended the process. */
  readonly hasCrashed: boolean;
  /** Whether the input of the last step was a datagram that no socket has accepted. */
  readonly hasDroppedDatagram?: boolean;
  /** Whether nothing keeps the event loop of a Node program alive. */
  readonly isIdle?: boolean;
  /** Whether the process has exited for that reason. */
  readonly hasRunOut?: boolean;
}

/**
 * The signals that do nothing by default. SIGUSR1 is included because it only starts Node's inspector, and SIGPIPE and
 * SIGXFSZ because Node ignores them.
 */
const IGNORED = new Set(["SIGCHLD", "SIGCONT", "SIGPIPE", "SIGURG", "SIGUSR1", "SIGWINCH", "SIGXFSZ"]);
const STOPPING = new Set(["SIGSTOP", "SIGTSTP", "SIGTTIN", "SIGTTOU"]);

/**
 * Adds `process.kill`, and returns a function that delivers a signal. That function must be called in a turn of the
 * event loop.
 *
 * @param abort ends the process at once, without emitting `exit`
 */
export function installSignals(
  host: Host,
  { gaps }: Runtime,
  process: Process,
  later: Later,
  abort: (code: number) => never,
): (name: string) => void {
  const numbers = (host.constants as { readonly os: { readonly signals: Record<string, number> } }).os.signals;
  const isHandled = (name: string) => name !== "SIGKILL" && name !== "SIGSTOP" && process.listenerCount(name) > 0;

  function deliver(name: string) {
    if (isHandled(name)) process.emit(name, name, numbers[name]);
    else if (STOPPING.has(name)) gaps.unsupported(`the default action of ${name}`);
    // The exit code by which shells and container runtimes report a signal.
    else if (!IGNORED.has(name)) abort(128 + numbers[name]!);
  }

  /**
   * Implements `process.kill`. The program is the only process on its host, so it can only signal itself. Libraries do
   * that to re-raise a signal after they have cleaned up.
   */
  function kill(pid: number, signal: string | number = "SIGTERM") {
    const name = Object.keys(numbers).find((one) => one === signal || numbers[one] === signal);
    if (name === undefined && signal !== 0)
      throw Object.assign(new TypeError(`Unknown signal: ${signal}`), { code: "ERR_UNKNOWN_SIGNAL" });
    if (![0, process.pid, -process.pid].includes(Number(pid)))
      throw Object.assign(new Error("kill ESRCH"), { errno: host.uv.UV_ESRCH, code: "ESRCH", syscall: "kill" });
    if (name === undefined) return true;
    if (isHandled(name)) later(() => deliver(name));
    else deliver(name);
    return true;
  }

  Object.defineProperty(process, "kill", { value: kill, writable: true, configurable: true, enumerable: true });
  return deliver;
}
