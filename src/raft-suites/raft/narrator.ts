import type { MembershipChange, RaftMessage, RaftRequest, RaftResponse } from "../../../models/raft/types.ts";
import { type NarratedLine, type Narrator, WEIGHT } from "../../engine/narration/narrator.ts";
import { quoteValue } from "../../engine/narration/text.ts";
import type { TraceEntry } from "../../engine/simulator/trace.ts";
import { describeRaftMessage, narrateMemberExit, narrateRaftStep, recordText } from "../members/raft-narration.ts";
import type { RaftSuiteTypes } from "./system.ts";

/** The name under which traces show the sender of a request to a member. */
const CLIENT = "client";

/** Describes a run in the terms of the Raft paper: votes, terms, entries, and clients' requests and responses. */
export class RaftNarrator implements Narrator<RaftSuiteTypes> {
  #sent: RaftMessage<unknown> | null = null;

  tell({ what, process }: TraceEntry<RaftSuiteTypes>): readonly NarratedLine[] {
    if (process === null) return [];
    const { id, state, durable } = process;
    if (what.kind === "words") return narrateMemberExit(id, state, durable);
    if (what.kind === "lost") {
      if (this.#sent === null) return [];
      const phrase = describeRaftMessage(this.#sent);
      return [{ who: id, whom: what.to, ...phrase, what: `(lost) ${phrase.what}`, eventKind: "lose" }];
    }
    if (what.kind === "step") {
      const { input, before } = what;
      const lines = narrateRaftStep(id, input, before, state);
      if (input.kind !== "request") return lines;
      const about = [input.id];
      const text = `asks ${requestText(input.body)} (${input.id})`;
      return [{ who: CLIENT, whom: id, what: text, weight: WEIGHT.change, about }, ...lines];
    }
    if (what.kind !== "effect") return [];
    const { effect } = what;
    if (effect.kind === "send") this.#sent = effect.message;
    if (effect.kind === "persist") return [{ who: id, ...recordText(effect, durable) }];
    if (effect.kind !== "reply") return [];
    const answered = `answers ${effect.id}: ${responseText(effect.response)}`;
    const facts = factsOf(effect.response);
    return [
      { who: id, whom: CLIENT, what: answered, weight: WEIGHT.change, about: [effect.id], eventKind: "answer", facts },
    ];
  }
}

/**
 * Returns the phrases, such as `index 5`, that a Raft response establishes for its client. If the explanation of a
 * violation mentions such a phrase, the report includes the response's trace line.
 */
function factsOf(response: RaftResponse): readonly string[] {
  if (response.kind === "read") return [`lines of index ${response.appliedIndex}`];
  return response.kind === "committed" || response.kind === "superseded" ? [`index ${response.index}`] : [];
}

function requestText(request: RaftRequest): string {
  switch (request.kind) {
    case "propose":
      return `to append ${quoteValue(request.command)}`;
    case "read":
      return "for a read";
    case "changeMembership":
      return `to change the membership: ${request.changes.map(changeText).join(", ")}`;
    case "leaveJoint":
      return "to leave the joint configuration";
    case "transferLeadership":
      return `to hand the leadership to ${request.to}`;
  }
}

function changeText({ kind, member }: MembershipChange): string {
  const verbs = {
    addVoter: `add ${member} as a voter`,
    addLearner: `add ${member} as a learner`,
    promoteLearner: `make ${member} a voter`,
    demoteVoter: `make ${member} a learner`,
    removeMember: `remove ${member}`,
  };
  return verbs[kind];
}

function responseText(response: RaftResponse): string {
  switch (response.kind) {
    case "committed":
      return `committed at index ${response.index} in term ${response.term}`;
    case "superseded":
      return `another entry was committed at index ${response.index} in its place`;
    case "unknown":
      return `it is not known what became of index ${response.index}`;
    case "read":
      return `the state at index ${response.appliedIndex}`;
    case "transferStarted":
      return `the leadership goes to ${response.to}`;
    case "notLeader":
      return response.leaderHint === null ? "no leader is known" : `${response.leaderHint} leads`;
    case "refused":
      return `refused: ${response.reason}`;
  }
}
