import { always, eventually, type RunningProcess, simulate, sometimes } from "seatrial";
import { machine, type TwoPhaseCommit } from "./machine.ts";

type Process = RunningProcess<TwoPhaseCommit>;

const participants = ["a", "b", "c"];
const participant = { peers: ["coordinator"], isCoordinator: false };

export const suite = simulate("two-phase commit", {
  machine,
  processes: {
    coordinator: { peers: participants, isCoordinator: true },
    a: participant,
    b: participant,
    c: participant,
  },
  request: (n) => ({ kind: "begin", transaction: `t${n}` }),
  requestTo: ["coordinator"],
  properties: [
    always("atomic", (processes) => {
      const committed = transactionsWith(processes, "committed");
      const split = transactionsWith(processes, "aborted").find((transaction) => committed.includes(transaction));
      return split === undefined ? true : `${split} is committed on one process and aborted on another`;
    }),
    eventually("nobody is in doubt", (processes) => transactionsWith(processes, "prepared").length === 0),
    sometimes("a transaction commits", (processes) => transactionsWith(processes, "committed").length > 0),
    sometimes("a transaction aborts", (processes) => transactionsWith(processes, "aborted").length > 0),
  ],
});

function transactionsWith(processes: readonly Process[], outcome: string): readonly string[] {
  return processes.flatMap(({ state }) => Object.keys(state.log).filter((key) => state.log[key] === outcome));
}
