/** Shows the logs of a user's Raft after each election and commit, as the figures of the Raft paper do. */
import type { MachineTypes, Micros, ProcessId } from "../../../../models/kernel/index.ts";
import type { Overview, OverviewRecorder, OverviewRow } from "../../../engine/narration/overview.ts";
import type { TraceEntry } from "../../../engine/simulator/trace.ts";
import { runningProcesses } from "../../properties.ts";
import { type CheckedStatus, type RaftOption, type RaftReader, raftReaders, statusIfReadable } from "./status.ts";

/** An overview shows only the last rows, and the last entries of each log. */
const ROWS_MAX = 12;
const ENTRIES_MAX = 6;

/** Returns a recorder for each group that reports its log. */
export function raftOverviews<T extends MachineTypes>(option: RaftOption<T>): readonly OverviewRecorder<T>[] {
  return raftReaders(option).flatMap((reader) => (reader.hasLog ? new LogRecorder(reader) : []));
}

interface Moment {
  readonly atUs: Micros;
  readonly event: string;
  /** The leader, if the event is a commit. */
  readonly committer?: ProcessId;
  readonly logs: ReadonlyMap<ProcessId, string>;
}

class LogRecorder<T extends MachineTypes> implements OverviewRecorder<T> {
  readonly #reader: RaftReader<T>;
  readonly #statuses = new Map<ProcessId, Pick<CheckedStatus, "role" | "term" | "commitIndex">>();
  readonly #moments: Moment[] = [];
  /** Each change replaces this map, so that moments can share it. A member that is down keeps its last log. */
  #logs: Moment["logs"] = new Map();
  #changedAtUs: Micros = 0;

  constructor(reader: RaftReader<T>) {
    this.#reader = reader;
  }

  take({ process, what, atUs }: TraceEntry<T>): void {
    if (process === null || (what.kind !== "step" && what.kind !== "words")) return;
    const { id } = process;
    // A start that throws leaves no state. The last log may never have reached the disk, so it must not stay.
    if (process.status === "up" && process.state === null && this.#logs.has(id)) this.#show(id, "cannot start", atUs);
    const [running] = runningProcesses([process]);
    const status = running && statusIfReadable(this.#reader, running);
    if (!status) return;
    const { role, term, commitIndex } = status;
    const before = this.#statuses.get(id);
    this.#statuses.set(id, { role, term, commitIndex });
    this.#show(id, logText(status), atUs);
    if (role !== "leader") return;
    const logs = this.#logs;
    if (before?.role !== "leader" || before.term !== term)
      this.#moments.push({ atUs, event: `${id} leads term ${term}`, logs });
    else if (commitIndex > before.commitIndex)
      this.#moments.push({ atUs, event: `${id} commits index ${commitIndex}`, committer: id, logs });
  }

  until(endUs: Micros): Overview | null {
    const moments = this.#moments
      .filter(({ atUs }) => atUs <= endUs)
      .filter(({ committer }, i, all) => committer === undefined || committer !== all[i + 1]?.committer);
    if (moments.length === 0) return null;
    if (this.#changedAtUs <= endUs && moments.at(-1)!.logs !== this.#logs)
      moments.push({ atUs: this.#changedAtUs, event: "the last change", logs: this.#logs });
    const columns = [...this.#logs.keys()].sort();
    const rowOf = ({ atUs, event, logs }: Moment): OverviewRow => ({
      atUs,
      event,
      cells: columns.map((id) => logs.get(id) ?? ""),
    });
    const { group } = this.#reader;
    const heading = `The logs${group === null ? "" : ` of ${group}`} (the term of each entry; committed entries are in brackets)`;
    return { heading, columns, rows: moments.slice(-ROWS_MAX).map(rowOf) };
  }

  #show(id: ProcessId, text: string, atUs: Micros): void {
    if (text === this.#logs.get(id)) return;
    this.#logs = new Map(this.#logs).set(id, text);
    this.#changedAtUs = atUs;
  }
}

/**
 * Formats a log, such as `[1 1] 3`. A compacted log begins with its first index: `#5: [1] 3`. An ellipsis stands for
 * entries that the member has but the text leaves out, and the index of the next entry follows it: `… #3: [2 2] 4`.
 */
export function logText({
  log,
  firstIndex,
  commitIndex,
}: Pick<CheckedStatus, "log" | "firstIndex" | "commitIndex">): string {
  const terms = log.slice(-ENTRIES_MAX).map(({ term }) => term);
  const first = firstIndex + log.length - terms.length;
  const committed = terms.splice(0, Math.max(0, commitIndex - first + 1));
  const entries = (committed.length === 0 ? terms : [`[${committed.join(" ")}]`, ...terms]).join(" ") || "empty";
  const start = firstIndex === 1 ? "" : `#${firstIndex}: `;
  const omission = first === firstIndex ? "" : `… #${first}: `;
  return start + omission + entries;
}
