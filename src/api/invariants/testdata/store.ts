/** A store of lists with a primary `a` and a backup `b`, with bugs that can be switched on. */
import type { Effect, Machine, MachineTypes } from "../../../../models/kernel/index.ts";

export type Bug = "does not sync" | "reads at the backup" | "adds what it gets again" | "sends only once";

export interface Store extends MachineTypes {
  readonly state: { readonly config: Store["config"]; readonly items: readonly number[] };
  readonly message: readonly number[];
  readonly request: { readonly kind: "add"; readonly item: number } | { readonly kind: "list" };
  /** Null: the backup refuses. */
  readonly response: { readonly items: readonly number[] | null };
  readonly record: readonly number[];
  readonly durable: readonly number[];
  readonly config: { readonly isPrimary: boolean; readonly bug: Bug | undefined };
}

const TIMER = { kind: "setTimer", name: "send", minUs: 500_000, maxUs: 500_000 } as const;

export const store: Machine<Store> = {
  boot: (items, config) => ({
    state: { config, items },
    effects: config.isPrimary && config.bug !== "sends only once" ? [TIMER] : [],
  }),
  step(state, input) {
    const { config, items } = state;
    const { isPrimary, bug } = config;
    const write = (items: readonly number[], ...effects: Effect<Store>[]) => ({
      state: { config, items },
      effects: [{ kind: "persist", record: items, sync: bug !== "does not sync" } as const, ...effects],
    });
    if (input.kind === "timer") return { state, effects: [{ kind: "send", to: "b", message: items }, TIMER] };
    if (input.kind === "receive") {
      if (bug === "adds what it gets again") return write([...items, ...input.message]);
      return input.message.length > items.length ? write(input.message) : { state, effects: [] };
    }
    const reply = (items: readonly number[] | null) => ({ kind: "reply", id: input.id, response: { items } }) as const;
    if (input.body.kind === "list")
      return { state, effects: [reply(isPrimary || bug === "reads at the backup" ? items : null)] };
    if (!isPrimary) return { state, effects: [reply(null)] };
    const more = [...items, input.body.item];
    return write(more, reply(more), { kind: "send", to: "b", message: more });
  },
  disk: { empty: [], write: (_, items) => items, pieces: (items) => [items], syncsAtBoot: true },
};
