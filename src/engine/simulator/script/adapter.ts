import type { MachineTypes } from "../../../../models/kernel/index.ts";
import type { World } from "../world.ts";
import type { Choice, Director, Pending, ScriptedAgenda } from "./agenda.ts";
import { dataOf, nameOf, ScriptPlayer } from "./player.ts";
import type { ScriptEvent } from "./schema.ts";

/** The maximum number of unlisted events before one event of the script, and after its last. */
const INSERTED_MAX = 12;

/**
 * Plays a script that was written for an earlier version of a machine. Before it skips an impossible event, it tries
 * messages and timers that the script does not list, because the machine may have renamed one or added a round trip.
 */
export class ScriptAdapter<T extends MachineTypes> implements Director<T> {
  readonly #events: readonly ScriptEvent[];
  readonly #workload: readonly object[];
  readonly #draw: (count: number) => number;
  /** Whether an unlisted kind of message or timer replaces an impossible event, instead of preceding it. */
  readonly #replaces: boolean;
  #at = 0;
  #inserted = 0;
  /** The player of the last event, which decides the choices in it. */
  #player: ScriptPlayer<T>;

  /** @param draw returns a random integer from 0 to `count - 1` */
  constructor(events: readonly ScriptEvent[], workload: readonly object[], draw: (count: number) => number) {
    this.#events = events;
    this.#workload = workload;
    this.#draw = draw;
    this.#replaces = draw(2) === 0;
    this.#player = new ScriptPlayer(events, workload);
  }

  pick(count: number, drawn: number): number {
    return this.#player.pick(count, drawn);
  }

  next(agenda: ScriptedAgenda<T>, world: World<T>): Choice<T> | null {
    const play = (event: ScriptEvent | undefined) => {
      this.#player = new ScriptPlayer<T>(event === undefined ? [] : [event], this.#workload);
      return this.#player.next(agenda, world);
    };
    while (this.#at <= this.#events.length) {
      const event = this.#events[this.#at];
      const choice = play(event) ?? (this.#replaces ? play(this.#renamed(event, agenda, world)) : null);
      const mayInsert = event === undefined || event.kind === "deliver" || event.kind === "timer";
      const pending = choice === null && mayInsert ? this.#insertion(agenda, world) : undefined;
      if (pending !== undefined) return { kind: "take", pending, crash: null };
      this.#at++;
      this.#inserted = 0;
      if (choice !== null) return choice;
    }
    return null;
  }

  /** Returns the event with an unlisted message on the same link, or an unlisted timer of the same process. */
  #renamed(wanted: ScriptEvent | undefined, agenda: ScriptedAgenda<T>, world: World<T>): ScriptEvent | undefined {
    if (wanted?.kind === "timer") {
      const timer = this.#pick(
        this.#unlistedTimers(agenda).filter(({ event }) => event.process!.id === wanted.process),
      );
      return timer && { ...wanted, name: nameOf(timer) };
    }
    if (wanted?.kind !== "deliver") return undefined;
    const isOnLink = ({ event }: Pending<T>) => event.from === wanted.from && event.process!.id === wanted.to;
    const message = this.#pick(this.#unlistedMessages(agenda, world).filter(isOnLink));
    return message && { ...wanted, message: dataOf(message.event.payload) };
  }

  /** Picks an event to insert. It prefers unlisted kinds, because the script may hold back the others on purpose. */
  #insertion(agenda: ScriptedAgenda<T>, world: World<T>): Pending<T> | undefined {
    if (this.#inserted++ >= INSERTED_MAX) return undefined;
    const isUp = ({ event }: Pending<T>) => event.process!.status === "up";
    const unlisted = this.#pick(
      [...this.#unlistedMessages(agenda, world), ...this.#unlistedTimers(agenda)].filter(isUp),
    );
    return unlisted ?? (this.#draw(3) === 0 ? undefined : this.#pick(agenda.messages.filter(isUp)));
  }

  #unlistedMessages({ messages }: ScriptedAgenda<T>, { system }: World<T>): readonly Pending<T>[] {
    const kinds = new Set(this.#events.map((event) => "message" in event && system.messageKind(event.message)));
    return messages.filter(({ event }) => !kinds.has(system.messageKind(event.payload)));
  }

  #unlistedTimers({ timers }: ScriptedAgenda<T>): readonly Pending<T>[] {
    const names = new Set(this.#events.map((event) => event.kind === "timer" && event.name));
    return timers.filter((timer) => !names.has(nameOf(timer)));
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items.length === 0 ? undefined : items[this.#draw(items.length)];
  }
}
