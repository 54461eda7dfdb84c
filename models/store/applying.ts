import type { Application } from "../raft/types.ts";
import { applyCommand } from "./apply.ts";
import { INITIAL_STORE } from "./state.ts";
import type { LeaseId, MemberRules, StoreResponse, StoreState, Wait } from "./types.ts";

/** The response to a command for which a call waits at this member. */
export interface Outcome {
  readonly wait: Wait;
  readonly response: StoreResponse;
}

const NONE: readonly Outcome[] = [];
const NO_LEASES: readonly LeaseId[] = [];

/**
 * The adapter through which Raft applies committed commands to the key-value store, during one step of a member. It
 * collects the responses for the client calls that wait at this member, whichever member has proposed the commands.
 */
export class Applying implements Application<StoreState> {
  readonly initial: StoreState = INITIAL_STORE;
  outcomes: readonly Outcome[] = NONE;
  /** The store's state after the last command applied in this step. Null if none has been applied yet. */
  latest: StoreState | null = null;
  /** The leases granted in this step, oldest first. Some of them may already have been revoked. */
  granted: readonly LeaseId[] = NO_LEASES;
  readonly #rules: MemberRules;
  readonly #waits: readonly Wait[];

  constructor(rules: MemberRules, waits: readonly Wait[]) {
    this.#rules = rules;
    this.#waits = waits;
  }

  apply(state: StoreState, text: string, index: number): { readonly state: StoreState; readonly result: string } {
    const command = this.#rules.commands.read(text);
    const applied = applyCommand(state, command, index);
    this.latest = applied.state;
    if (applied.response.kind === "leaseGrant") this.granted = [...this.granted, applied.response.id];
    const wait = this.#waits.length === 0 ? null : this.#waitFor(command.id);
    if (wait !== null) this.outcomes = [...this.outcomes, { wait, response: applied.response }];
    return { state: applied.state, result: "" };
  }

  /** Returns an empty result, because the member reads the store directly once Raft has confirmed the read. */
  read(): string {
    return "";
  }

  /**
   * Returns the call that is waiting for the command with this id, or null. Lease calls that this member has forwarded
   * to the leader are skipped: the leader may propose a command under the same id, but such a call waits for the
   * leader's response instead.
   */
  #waitFor(id: string): Wait | null {
    for (const wait of this.#waits)
      if (wait.id === id && (wait.what === "command" || wait.what === "renewal")) return wait;
    return null;
  }
}
