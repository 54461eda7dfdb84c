/** Helpers for the properties that check a whole step of a member: its input, its state change and its outputs. */
import type { StoreWorldTypes } from "../../models/client/types.ts";
import type { RequestId } from "../../models/kernel/index.ts";
import type {
  MemberTypes,
  StoreRequest,
  StoreResponse,
  Watcher,
  WatchId,
  WatchResponse,
} from "../../models/store/types.ts";
import { type AuditedStep, type StepCheck, stepAuditor } from "../../src/engine/checkers/step-audit.ts";
import type { MemberState, StoreContext } from "./store-property.ts";

/**
 * A step of a member, with the answers, lease answers and watch responses that it sends. Only these messages are never
 * held back until after a later step.
 */
export type MemberStep = AuditedStep<MemberTypes>;

const audit = stepAuditor<StoreWorldTypes>(["answer", "leaseAnswer", "watchResponse"]);

/** Creates a monitor that checks each step of a member whose input is of one of the given kinds. */
export function auditMembers(context: StoreContext, inputs: readonly string[] | "all", check: StepCheck<MemberTypes>) {
  return audit(context, inputs, (step) => (step.after.kind === "member" ? check(step as MemberStep) : null));
}

/** Returns the client call that is the input of a member's step, or null if the input is something else. */
export function callOf({ input }: MemberStep): { readonly id: RequestId; readonly request: StoreRequest } | null {
  return input.kind === "receive" && input.message.kind === "call" ? input.message : null;
}

/** The answer that a step gives to a call, or null. */
export function answerTo({ sent }: MemberStep, id: RequestId): StoreResponse | null {
  for (const { message } of sent) if (message.kind === "answer" && message.id === id) return message.response;
  return null;
}

/**
 * Returns the responses that a member produces itself in a step, for clients and for members that have forwarded a
 * call. A leader's response that the member only relays is not included.
 */
export function ownAnswers({ input, sent }: MemberStep): StoreResponse[] {
  if (input.kind === "receive" && input.message.kind === "leaseAnswer") return [];
  return sent.flatMap(({ message }) =>
    message.kind === "answer" || message.kind === "leaseAnswer" ? [message.response] : [],
  );
}

export function watchResponses({ sent }: MemberStep, watchId: WatchId): WatchResponse[] {
  return sent.flatMap(({ message }) =>
    message.kind === "watchResponse" && message.watchId === watchId ? [message] : [],
  );
}

export function watcherOf({ server }: MemberState, id: WatchId): Watcher | undefined {
  return server.watchers.find(({ watchId }) => watchId === id);
}

/** Returns the number of responses on a watch stream that the client has not acknowledged yet. */
export function unacknowledged({ sequence, acked }: Watcher): number {
  return sequence - 1 - acked;
}

export function isTimer({ input }: MemberStep, name: string): boolean {
  return input.kind === "timer" && input.name === name;
}
