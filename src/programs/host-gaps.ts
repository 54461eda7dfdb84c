/** Collects the signs that a run of programs has tested less than it seems: unreachable hosts, and missed states. */
import type { MachineTypes, ProcessId } from "../../models/kernel/index.ts";
import { countOf, joinCounts, type ObligationCounts } from "../engine/checkers/obligations.ts";
import { type Remark, remark } from "../engine/checkers/remarks.ts";
import type { ProcessView } from "../engine/simulator/system.ts";
import { isNetworkMessage } from "./messages/protocol.ts";
import { type ProgramTypes, statusOf } from "./sandbox/node/machine.ts";
import { probeMissesOf } from "./sandbox/postgres/gaps.ts";

const OBLIGATION_OF_MISS = { commit: "postgres/commits-probed", lock: "postgres/probe-unblocked" } as const;

export class HostGaps<T extends MachineTypes> {
  readonly #programs: number;
  readonly #probed: readonly ProcessId[];
  /** The gaps for which other runs cannot make up. */
  readonly #unmet: ObligationCounts[] = [];
  readonly #unknownNames = new Set<string>();
  #hasContact = false;
  #hasReadEnd = false;

  /**
   * @param programs the number of hosts and services
   * @param probed the services whose probes must see every committed state
   */
  constructor(programs: number, probed: readonly ProcessId[]) {
    this.#programs = programs;
    this.#probed = probed;
  }

  /** Records a message between two programs. That of a crash, for example, is no contact. */
  noteMessage(message: ProgramTypes["message"]): void {
    this.#hasContact ||= message.kind === "connect" || message.kind === "datagram" || isNetworkMessage(message);
  }

  /** Takes the gaps from the state of a process, which a crash discards. */
  read({ id, state }: ProcessView<T>): void {
    const { hiddenPorts = [], unknownNames = [] } = statusOf(state as ProgramTypes["state"] | null);
    for (const port of hiddenPorts) this.#unmet.push(countOf("port/reachable", `${id}:${port}`));
    for (const name of unknownNames) this.#unknownNames.add(name);
    if (this.#probed.includes(id))
      for (const miss of probeMissesOf(state)) this.#unmet.push(countOf(OBLIGATION_OF_MISS[miss], id));
  }

  /** A name that is not found may be that of an optional host. So it counts only if the programs never meet. */
  obligationsAtEnd(processes: readonly ProcessView<T>[]): ObligationCounts | undefined {
    this.#readEnd(processes);
    const needsContact = this.#programs > 1 && this.#unknownNames.size > 0;
    const contact = needsContact ? countOf("host/reached", "", Number(this.#hasContact)) : undefined;
    return joinCounts([...this.#unmet, contact]);
  }

  remarksAtEnd(processes: readonly ProcessView<T>[]): readonly Remark[] {
    this.#readEnd(processes);
    return [...this.#unknownNames].map((name) => remark("host/unknown", name));
  }

  /** Reads the last states once, whichever result is asked for first. A run with a violation has no `atEnd`. */
  #readEnd(processes: readonly ProcessView<T>[]): void {
    if (!this.#hasReadEnd) for (const process of processes) this.read(process);
    this.#hasReadEnd = true;
  }
}
