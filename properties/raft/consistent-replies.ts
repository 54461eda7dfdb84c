import type { RequestId } from "../../models/kernel/index.ts";
import type { ChainState } from "../../models/raft/chain.ts";
import type { Index, Term } from "../../models/raft/types.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { BoundedMap } from "../../src/engine/simulator/bounded-map.ts";
import { IndexWindow } from "./index-window.ts";
import { entryAt, termAt } from "./log.ts";
import type { Member, RaftProperty } from "./raft-property.ts";

/**
 * Limits on how many answered requests, and how many proposals reported as superseded, the property remembers in order
 * to detect duplicate or false replies.
 */
const ANSWERED_MAX = 32_768;
const SUPERSEDED_MAX = 4_096;

/**
 * Checks that each client request is answered at most once, and truthfully. A proposal that is reported as committed
 * must be the entry at that index. One that is reported as superseded must be committed nowhere, neither before nor
 * after.
 */
export const consistentReplies: RaftProperty = {
  id: "raft/consistent-replies",
  kind: "always",
  summary: "A request is answered at most once, and the answer is true.",
  source:
    'Raft 8: "each operation appears to execute instantaneously, exactly once, at some point between its invocation and its response"',
  monitor(context) {
    /** By process index: the commands of proposals without an answer. */
    const proposed: Map<RequestId, string>[] = [];
    const answered = new BoundedMap<RequestId, true>(ANSWERED_MAX);
    const superseded = new BoundedMap<Index, Term[]>(SUPERSEDED_MAX);
    const applied = new IndexWindow<Term>(context);
    let highestApplied: Index = 0;

    function committed(process: Member, id: RequestId, index: Index, term: Term): void {
      const entry = entryAt(process.state.log, index);
      const known = applied.get(index) ?? term;
      if (known !== term || (entry !== undefined && entry.term !== term)) {
        const stands = known !== term ? known : entry!.term;
        context.violate(
          `${id} is told committed at index ${index} in term ${term}, where an entry of term ${stands} stands`,
          { request: id, member: process.id, index, term },
        );
        return;
      }
      const command = proposed[process.index]?.get(id);
      if (command === undefined || entry === undefined) return;
      if (entry.kind !== "command" || entry.command !== command)
        context.violate(
          `${id} is told committed at index ${index}, where another command stands than the proposed "${command}"`,
          { request: id, member: process.id, index, term },
        );
    }

    function supersede(process: Member, id: RequestId, index: Index, term: Term): void {
      if (applied.get(index) === term)
        context.violate(
          `${id} is told superseded, but its entry of index ${index} and term ${term} was committed and applied`,
          { request: id, member: process.id, index, term },
        );
      const terms = superseded.get(index);
      if (terms === undefined) superseded.set(index, [term]);
      else terms.push(term);
    }

    return {
      concerns: { changes: ["lastApplied", "commitIndex", "log"] },
      onRequest({ index }, id, body) {
        if (body.kind !== "propose") return;
        proposed[index] ??= new Map();
        proposed[index].set(id, body.command);
      },
      onReply(process, id, response) {
        if (answered.has(id))
          context.violate(`${process.id} answers ${id} a second time, now with "${response.kind}"`, {
            request: id,
            member: process.id,
            response,
          });
        answered.set(id, true);
        if (response.kind === "committed") committed(process, id, response.index, response.term);
        else if (response.kind === "superseded") supersede(process, id, response.index, response.term);
        proposed[process.index]?.delete(id);
      },
      onCrash(process) {
        proposed[process.index]?.clear();
      },
      onStep(process, _before, after) {
        if (after.lastApplied <= highestApplied) return;
        for (let index = Math.max(highestApplied, after.log.prevIndex - 1) + 1; index <= after.lastApplied; index++) {
          const term = termAt(after.log, index);
          applied.set(index, term);
          if (superseded.size > 0 && superseded.get(index)?.includes(term))
            context.violate(
              `${process.id} applies index ${index} of term ${term}, after its proposer was told that it is superseded`,
              { member: process.id, index, term },
            );
        }
        highestApplied = after.lastApplied;
      },
    };
  },
};

/**
 * A variant that also checks the results of reads and commands if the application has the state of `chain`. A result is
 * compared with the member's state, unless the member has already applied a later entry.
 */
export const consistentRepliesOfChain: RaftProperty = {
  ...consistentReplies,
  monitor(context) {
    const monitor = consistentReplies.monitor(context);
    return {
      ...monitor,
      onReply(process, id, response) {
        monitor.onReply!(process, id, response);
        if (response.kind !== "read" && response.kind !== "committed") return;
        const { lastApplied, log, application } = process.state;
        if (Object.keys(application ?? {}).join() !== "count,hash") return;
        const isRead = response.kind === "read";
        if ((isRead ? response.appliedIndex : response.index) !== lastApplied) return;
        if (!isRead && entryAt(log, lastApplied)?.kind !== "command") return;
        const { count, hash } = application as ChainState;
        const right = (isRead ? `${count}:` : "") + hash.toString(16).padStart(8, "0");
        if (response.result !== right)
          context.violate(
            `${process.id} answers ${id} with the wrong ${describeMismatch("result", right, response.result)}`,
          );
      },
    };
  },
};
