import type { ProcessId } from "../../../../models/kernel/index.ts";
import { type ActiveFault, armFaultPoint, type Fault, FaultInjector } from "../../../simulator/faults.ts";
import type { World } from "../../../simulator/world.ts";
import type { ServedTypes } from "../system.ts";

/** A fault that has a name: it strikes at once or waits for its point, and lasts until somebody ends it. */
export class NamedFault {
  readonly #world: World<ServedTypes>;
  readonly #injector: FaultInjector<ServedTypes>;
  /** Null: it waits for its point, or has found nothing to strike. */
  readonly #faults = new Map<string, ActiveFault | null>();

  constructor(world: World<ServedTypes>) {
    this.#world = world;
    this.#injector = new FaultInjector(world);
  }

  begin(name: string, fault: Fault): void {
    this.end(name);
    this.#faults.set(name, null);
    const strike = (self: ProcessId | null) => {
      // It may have been ended while it waited.
      if (this.#faults.get(name) === null) this.#faults.set(name, this.#injector.strike(fault, self));
    };
    if (fault.on === undefined) strike(null);
    else armFaultPoint(this.#world, fault.on, strike);
  }

  end(name: string): void {
    this.#faults.get(name)?.end();
    this.#faults.delete(name);
  }

  /** What a fault has struck. Null: nothing so far. */
  struck(name: string): ActiveFault | null {
    return this.#faults.get(name) ?? null;
  }
}

const troubles = new WeakMap<World<ServedTypes>, NamedFault>();

/** The faults of a world that have names. */
export function namedFaultsOf(world: World<ServedTypes>): NamedFault {
  const known = troubles.get(world);
  if (known !== undefined) return known;
  const made = new NamedFault(world);
  troubles.set(world, made);
  return made;
}
