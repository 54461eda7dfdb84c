/**
 * Gives the members of Raft finitely many states. The model is unchanged: this wrapper chooses the clock readings that
 * it gets, and resets the fields that grow without end.
 */
import type { Effect, Machine, Step } from "../../../../models/kernel/index.ts";
import { HEARTBEAT_TIMER } from "../../../../models/raft/timers.ts";
import type { RaftConfig } from "../../../../models/raft/types.ts";
import type { RaftSuiteTypes } from "../system.ts";

type State = RaftSuiteTypes["state"];

/** `isEarly` marks a request for a pre-vote that arrives while its receiver believes that a leader is alive. */
export type WorldMessage = RaftSuiteTypes["message"] & { readonly isEarly?: true };

/**
 * Whether a message arrives an election timeout after the receiver's last contact with a leader. Without leases, only
 * the rules for these requests compare times. An early request for a vote is ignored, which is the same as its loss.
 */
export function isLate(message: WorldMessage, { checkQuorum }: RaftConfig): boolean {
  return message.kind === "requestPreVote" ? message.isEarly !== true : message.kind === "requestVote" && checkQuorum;
}

/** Only reads tell rounds of heartbeats apart, so every message belongs to the same round. */
export function inFirstRound(message: WorldMessage): WorldMessage {
  return "round" in message && message.round !== 1 ? { ...message, round: 1 } : message;
}

/** @param hasHeartbeats whether leaders send any number of heartbeats, instead of none */
export function finiteMember(machine: Machine<RaftSuiteTypes>, hasHeartbeats: boolean): Machine<RaftSuiteTypes> {
  function finiteEffect(effect: Effect<RaftSuiteTypes>): readonly Effect<RaftSuiteTypes>[] {
    if (effect.kind === "setTimer" && effect.name === HEARTBEAT_TIMER && !hasHeartbeats) return [];
    if (effect.kind !== "send") return [effect];
    const message = inFirstRound(effect.message);
    const variants: WorldMessage[] =
      message.kind === "requestPreVote" ? [message, { ...message, isEarly: true }] : [message];
    return variants.map((variant) => ({ ...effect, message: variant }));
  }
  const finite = ({ state, effects }: Step<RaftSuiteTypes>): Step<RaftSuiteTypes> => ({
    state: finiteState(state),
    effects: effects.flatMap(finiteEffect),
  });
  return {
    disk: machine.disk,
    boot: (durable, config, { hostBoots }) => finite(machine.boot(durable, config, { now: 0, wall: 0, hostBoots })),
    step(state, input) {
      const now = input.kind === "receive" && isLate(input.message, state.config) ? state.config.electionTimeoutUs : 0;
      return finite(machine.step(state, { ...input, now, wall: now }));
    },
  };
}

function finiteState(state: State): State {
  const { leader, leaderContactAt } = state;
  if (leaderContactAt === 0 && (leader === null || leader.round === 1)) return state;
  return { ...state, leaderContactAt: 0, leader: leader && { ...leader, round: 1 } };
}

/** Returns a text that tells states apart, except by the fields that only reads, replies and quorum checks need. */
export function identityOf(state: State): string {
  const { config, leader } = state;
  const progress = leader?.progress.map((peer) => ({
    ...peer,
    ackedRound: 0,
    recentActive: config.checkQuorum && peer.recentActive,
  }));
  return JSON.stringify({
    ...state,
    config: config.id,
    leader: leader && { ...leader, progress },
    pendingProposals: 0,
  });
}
