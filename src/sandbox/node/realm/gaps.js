// What Node has and the simulator lacks. A call of it fails with its name, and the run can no longer be decided.
({ host }) => {
  /** Reports the gap, and throws. */
  function unsupported(name) {
    host.reportGap(name);
    throw new Error(`${name} cannot be simulated`);
  }

  /** A function or class that exists, and fails when it is used. */
  const stub = (name) =>
    function unavailable() {
      unsupported(name);
    };

  /** Bundlers and `await` look for these in every module. */
  const PROBED = new Set(["then", "__esModule", "default"]);

  /** An object that inherits what `make` returns for a key. The bundler keeps the prototype when it copies a module. */
  function inheriting(make, own) {
    const get = (all, key) => {
      if (typeof key === "symbol" || PROBED.has(key)) return undefined;
      all[key] ??= make(key);
      return all[key];
    };
    return Object.assign(Object.create(new Proxy({}, { get })), own);
  }

  /** A module that may be imported. Each function that is not in `own` fails. */
  const unavailable = (name, own = {}) => inheriting((key) => stub(`${name}.${key}`), own);

  /** What stands in for a member of Node's API, by its description: see `Member` in `surface.ts`. */
  function standIn(name, member) {
    if (member?.kind === "function") return stub(name);
    return member?.kind === "object" ? unavailable(name) : member?.value;
  }

  /** A module of which only `own` is simulated. It also has all other members of the real one. */
  const partial = (name, own) => inheriting((key) => standIn(`${name}.${key}`, host.membersOf(name).get(key)), own);

  /** Adds the members of a real object that its simulated one lacks. */
  function complete(name, target) {
    for (const [key, member] of host.membersOf(name)) {
      if (key in target || member.kind === "constant") continue;
      const value = standIn(name === "globalThis" ? key : `${name}.${key}`, member);
      Object.defineProperty(target, key, { value, writable: true, configurable: true });
    }
    return target;
  }

  return { unsupported, stub, unavailable, partial, complete };
};
