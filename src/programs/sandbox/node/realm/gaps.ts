import type { ApiMember } from "../surface.ts";
import type { Host, Members } from "./host.ts";

export type Gaps = ReturnType<typeof createGaps>;

/** Stand-ins for the parts of Node that the simulator lacks. A call fails with its name, and the run is undecided. */
export function createGaps(host: Host) {
  /** Reports the gap, and throws. */
  function unsupported(name: string): never {
    host.reportGap(name);
    throw new Error(`${name} cannot be simulated`);
  }

  /** A function or class that exists, and fails when it is used. */
  const stub = (name: string) =>
    function unavailable() {
      unsupported(name);
    };

  /** Compiled code and `await` look for these in every module. */
  const PROBED = new Set(["then", "__esModule", "default"]);

  /** An object that inherits what `make` returns for a key. Copies of a module that compilers make keep the prototype. */
  function inheriting(make: (key: string) => unknown, own: object): object {
    const get = (all: Members, key: string | symbol) => {
      if (typeof key === "symbol" || PROBED.has(key)) return undefined;
      all[key] ??= make(key);
      return all[key];
    };
    return Object.assign(Object.create(new Proxy({}, { get })), own);
  }

  /** A module that may be imported. Each function that is not in `own` fails. */
  const unavailableModule = (name: string, own = {}) => inheriting((key) => stub(`${name}.${key}`), own);

  function standIn(name: string, member: ApiMember | undefined) {
    if (member?.kind === "function") return stub(name);
    return member?.kind === "constant" ? member.value : member && unavailableModule(name);
  }

  /** A module of which only `own` is simulated. It also has all other members of the real one. */
  const partial = (name: string, own: object) =>
    inheriting((key) => standIn(`${name}.${key}`, host.membersOf(name).get(key)), own);

  /** Adds the members of a real object that its simulated one lacks. */
  function complete<T extends object>(name: string, target: T) {
    for (const [key, member] of host.membersOf(name)) {
      if (key in target || member.kind === "constant") continue;
      const value = standIn(name === "globalThis" ? key : `${name}.${key}`, member);
      Object.defineProperty(target, key, { value, writable: true, configurable: true });
    }
    return target;
  }

  return { unsupported, stub, unavailable: unavailableModule, partial, complete };
}
