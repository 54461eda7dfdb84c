import type { Session } from "../../models/client/types.ts";
import type { Micros } from "../../models/kernel/index.ts";
import { firesEarly } from "../../src/engine/checkers/step-audit.ts";
import type { ClientState, StoreInput, StoreProperty } from "./store-property.ts";

/**
 * Checks a client's timeouts, backoff and retries. The property covers only plain calls, whose outcome no recipe (such
 * as a lock or a queue) interprets. A call with an `endpoint` must go to no other member.
 */
export const clientRetries: StoreProperty = {
  id: "store/client-retries",
  kind: "always",
  summary:
    "A client waits `requestTimeout` for an answer, backs off when there is no leader, and repeats reads and refused calls until `attemptsMax`.",
  source: "etcd, clientv3, retry.go: isSafeRetryImmutableRPC; retry_interceptor.go: withMax and waitRetryBackoff",
  monitor(context) {
    /** For each client and session, when it was last told that there is no leader, by the client's own clock. */
    const refusedAt = context.processes.map((): (Micros | undefined)[] => []);
    let clocksAreSteady = true;
    return {
      concerns: { changes: ["sessions"] },
      onFault(kind) {
        if (kind === "clockRate") clocksAreSteady = false;
      },
      onStep({ id, index }, before, after, input) {
        if (before.kind !== "client" || after.kind !== "client") return;
        for (const was of before.sessions) {
          const is = after.sessions[was.index]!;
          if (is === was || was.work?.request.kind !== "call") continue;
          const step = { config: after.config, was, is, input, clocksAreSteady, refusedAt: refusedAt[index]! };
          const problem = was.attempt === null ? checkRetry(step) : checkOutcome(step);
          if (problem !== null) context.violate(`${id} ${problem}`, { client: id, work: was.work.id });
        }
      },
    };
  },
};

interface SessionStep {
  readonly config: ClientState["config"];
  readonly was: Session;
  readonly is: Session;
  readonly input: StoreInput;
  readonly clocksAreSteady: boolean;
  readonly refusedAt: (Micros | undefined)[];
}

function checkOutcome(step: SessionStep): string | null {
  const { config, was, is, input, refusedAt } = step;
  const { id, request, sentAt } = was.attempt!;
  if (is.attempt?.id === id) return null;
  if (input.kind === "timer" && firesEarly(step, sentAt, config.requestTimeoutUs))
    return `gives up on ${id} after ${(input.now - sentAt) / 1000} ms`;
  const answer = input.kind === "receive" && input.message.kind === "answer" ? input.message.response : null;
  const code = answer?.kind === "error" ? answer.code : null;
  refusedAt[was.index] = code === "noLeader" ? input.now : undefined;
  const isUnknown = answer === null || code === "timeout" || code === "leaderChanged";
  const isRepeated = code === "noLeader" || (isUnknown && request.kind === "range");
  return isRepeated && is.work?.id !== was.work!.id
    ? `does not repeat ${request.kind} ${id} after ${code ?? "no answer"}`
    : null;
}

function checkRetry(step: SessionStep): string | null {
  const { config, was, is, input, refusedAt } = step;
  const { id, attempts, failures, request } = was.work!;
  const goesOn = is.work?.id === id;
  if (goesOn && is.attempt === null) return null;
  if (goesOn !== attempts < config.attemptsMax)
    return `${goesOn ? "repeats" : "gives up"} ${id} after ${attempts} of ${config.attemptsMax} attempts`;
  if (goesOn && request.kind === "call" && request.endpoint !== null && is.attempt?.endpoint !== request.endpoint)
    return `repeats ${id} at ${is.attempt?.endpoint}, not at ${request.endpoint}`;
  const since = refusedAt[was.index];
  // Half of the wait is random.
  const waitUs = Math.min(config.backoffMaxUs, config.backoffUs * 2 ** (failures - 1)) / 2;
  if (since === undefined || !firesEarly(step, since, waitUs)) return null;
  return `waits only ${(input.now - since) / 1000} ms after ${failures} failures of ${id}`;
}
