import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { lastIndex } from "./log.ts";
import { inForce } from "./quorum.ts";
import type { RaftProperty } from "./raft-property.ts";
import { ACKNOWLEDGEMENTS, auditSteps, namesLeader, progressOf, type RaftStep, responseKind } from "./steps.ts";

export const transferHandsOver: RaftProperty = {
  id: "raft/transfer-hands-over",
  kind: "always",
  summary:
    "A leader starts a transfer to any other voter, and tells the target to campaign as soon as it has the whole log, and no sooner.",
  source:
    'Thesis 3.10: "The prior leader fully updates the target server\'s log to match its own [...] The prior leader sends a TimeoutNow request to the target server"',
  monitor: (context) =>
    auditSteps(context, ["request", ...ACKNOWLEDGEMENTS], (step) => checkRequest(step) ?? checkHandover(step)),
};

function checkRequest(step: RaftStep): string | null {
  const { process, before, after, input } = step;
  if (input.kind !== "request" || input.body.kind !== "transferLeadership") return null;
  if (before.leader === null) return namesLeader(step) ? null : `does not lead, and does not say so to ${input.id}`;
  const { to } = input.body;
  const isPossible = to !== process.id && inForce(before).voters.includes(to);
  const expected = isPossible ? "transferStarted" : "refused";
  if (responseKind(step) !== expected)
    return `answers a transfer to ${to} with the wrong ${describeMismatch("response", expected, responseKind(step))}`;
  const target = after.leader?.leadTransferee ?? null;
  if (target === (isPossible ? to : before.leader.leadTransferee)) return null;
  return `answers a transfer to ${to} with ${expected}, and transfers leadership to ${target ?? "nobody"}`;
}

function checkHandover({ before, after, sent }: RaftStep): string | null {
  if (after.leader === null) return null;
  const target = after.leader.leadTransferee;
  const told = sent.find(({ message }) => message.kind === "timeoutNow")?.to;
  if (told !== undefined && told !== target) return `tells ${told} to campaign, which is not the target of a transfer`;
  if (target === null) return null;
  const matchIndex = progressOf(after, target)?.matchIndex ?? 0;
  const last = lastIndex(after.log);
  if (matchIndex < last)
    return told === undefined ? null : `tells ${told} to campaign, which has the log up to ${matchIndex} of ${last}`;
  const isNews = before.leader?.leadTransferee !== target || progressOf(before, target)?.matchIndex !== matchIndex;
  return isNews && told === undefined ? `does not tell ${target} to campaign, although it has the whole log` : null;
}
