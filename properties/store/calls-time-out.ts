import type { Micros, RequestId } from "../../models/kernel/index.ts";
import { memoryByProcess } from "../../src/engine/checkers/step-audit.ts";
import { auditMembers, callOf, isTimer, type MemberStep } from "./steps.ts";
import type { StoreProperty } from "./store-property.ts";

/**
 * Checks that a member answers each call once, and times it out neither too early nor too late. A lease renewal may
 * wait several times, each time for up to the timeout. A follower passes its leader's timeout on to the client.
 */
export const callsTimeOut: StoreProperty = {
  id: "store/calls-time-out",
  kind: "always",
  summary:
    "A member answers each call once. It ends a call with `timeout` at its first check after `requestTimeout`, and no sooner.",
  source:
    'etcd, v3_server.go, processInternalRaftRequestOnce: a proposal waits for ServerConfig.ReqTimeout, and then ends with "etcdserver: request timed out"',
  monitor(context) {
    const callsOf = memoryByProcess(() => new Map<RequestId, OpenCall>());
    return auditMembers(context, "all", (step) => {
      const open = callsOf(step.process, step.after.server.bootedAt);
      const call = callOf(step);
      if (call !== null)
        open.set(call.id, { takenAt: step.input.now, isRenewal: call.request.kind === "leaseKeepAlive" });
      return checkAnswers(step, open) ?? (open.size === 0 ? null : checkWaiting(step, open));
    });
  },
};

interface OpenCall {
  /** When the member received the call, by its own clock. */
  readonly takenAt: Micros;
  readonly isRenewal: boolean;
}

function checkAnswers({ after, input, sent }: MemberStep, open: Map<RequestId, OpenCall>): string | null {
  for (const { message } of sent) {
    if (message.kind !== "answer") continue;
    const { id, response } = message;
    const call = open.get(id);
    if (call === undefined) return `answers ${id}, which is not under way there`;
    open.delete(id);
    if (response.kind !== "error" || response.code !== "timeout") continue;
    if (input.kind === "receive" && input.message.kind === "leaseAnswer") continue;
    if (input.now - call.takenAt < after.config.requestTimeoutUs)
      return `times ${id} out after ${(input.now - call.takenAt) / 1000} ms`;
  }
  return null;
}

function checkWaiting(step: MemberStep, open: ReadonlyMap<RequestId, OpenCall>): string | null {
  const { config, server } = step.after;
  if (!server.timers.includes("calls"))
    return `has no timer for ${[...open.keys()].join(", ")}, which it has not answered`;
  if (!isTimer(step, "calls")) return null;
  for (const [id, { takenAt, isRenewal }] of open) {
    const waitedUs = step.input.now - takenAt;
    if (!isRenewal && waitedUs >= config.requestTimeoutUs)
      return `still has not answered ${id} after ${waitedUs / 1000} ms`;
  }
  return null;
}
