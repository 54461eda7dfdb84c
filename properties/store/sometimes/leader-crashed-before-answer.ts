import type { ProcessId, RequestId } from "../../../models/kernel/index.ts";
import { callSituation } from "./from-calls.ts";

/** A member crashes after it has applied a client's command, and before it has answered. */
export const leaderCrashedBeforeAnswer = callSituation(
  "leader-crashed-before-answer",
  'Raft 8: "if the leader crashes after committing the log entry but before responding to the client"',
  (context, ledger) => {
    /** The unanswered calls whose command was first applied by the member that received the call. */
    const unanswered = new Map<RequestId, ProcessId>();
    return {
      applied({ command, member }) {
        if (ledger.recorder.openCall(command.id)?.server === member) unanswered.set(command.id, member);
      },
      own: {
        concerns: { changes: [], messages: ["answer"], notes: [] },
        onSend(_process, _to, message) {
          if (message.kind === "answer") unanswered.delete(message.id);
        },
        onCrash({ id: crashed }) {
          for (const [id, member] of unanswered) {
            if (member !== crashed) continue;
            unanswered.delete(id);
            context.reach();
          }
        },
      },
    };
  },
);
