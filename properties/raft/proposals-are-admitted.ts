import { entryAt, lastIndex } from "./log.ts";
import type { RaftProperty } from "./raft-property.ts";
import { auditSteps, isBusy, namesLeader, type RaftStep, responseKind } from "./steps.ts";

export const proposalsAreAdmitted: RaftProperty = {
  id: "raft/proposals-are-admitted",
  kind: "always",
  summary:
    "A leader appends a proposal unless it transfers leadership or has `pendingProposalsMax` pending; other members name the leader.",
  source:
    'Raft 5.3: "The leader appends the command to its log as a new entry"; etcd raft, MaxUncommittedEntriesSize: "Once this limit is exceeded, proposals will begin to return ErrProposalDropped errors"',
  monitor: (context) => auditSteps(context, ["request"], check),
};

function check(step: RaftStep): string | null {
  const { before, after, input } = step;
  if (input.kind !== "request" || input.body.kind !== "propose") return null;
  const appended = entryAt(after.log, lastIndex(before.log) + 1);
  if (before.leader === null)
    return appended === undefined && namesLeader(step) ? null : `does not lead, and does not say so to ${input.id}`;
  const pending = `${before.pendingProposals.length} of ${before.config.pendingProposalsMax} proposals pending`;
  if (isBusy(before)) {
    if (appended === undefined && responseKind(step) === "refused") return null;
    return `does not refuse ${input.id}, with ${pending} and a transfer to ${before.leader.leadTransferee ?? "nobody"}`;
  }
  if (appended?.kind === "command" && appended.command === input.body.command) return null;
  return `does not append ${input.id}, with ${pending} and no transfer`;
}
