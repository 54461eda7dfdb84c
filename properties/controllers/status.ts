import { type Micros, mapEntries, mapGet, mapHas } from "../../models/kernel/index.ts";
import { queueNextDue } from "../../models/machinery/client/workqueue.ts";
import type { ControllerReport } from "./events.ts";

/** The work that a controller has in progress or planned, at one moment. Times are by its monotonic clock. */
export class ControllerStatus {
  readonly report: ControllerReport;

  constructor(report: ControllerReport) {
    this.report = report;
  }

  /** The settings of the controller. */
  get config(): unknown {
    return this.report.config;
  }

  /** Whether the controller's informers have completed their first lists, so that it processes keys. */
  get hasStarted(): boolean {
    return this.report.started;
  }

  /** Whether keys wait because all workers are busy. */
  get hasBacklog(): boolean {
    return this.report.queue.line.size > 0;
  }

  get hasSyncs(): boolean {
    return this.report.queue.processing.size > 0;
  }

  get syncingKeys(): readonly string[] {
    return [...mapEntries(this.report.queue.processing)].map(([key]) => key);
  }

  get hasFailures(): boolean {
    return this.report.queue.failures.size > 0;
  }

  /** Whether the controller has started, has no sync in progress, and has no failed key that it will try again. */
  get isIdle(): boolean {
    return this.hasStarted && !this.hasSyncs && !this.hasFailures;
  }

  /** The time of the controller's next timer, or null if it has none. */
  get nextDueAt(): Micros | null {
    return queueNextDue(this.report.queue);
  }

  isSyncing(key: string): boolean {
    return mapHas(this.report.queue.processing, key);
  }

  /** Whether a sync of the key is in progress, or will begin as soon as a worker is free. */
  worksOn(key: string): boolean {
    return this.isSyncing(key) || mapHas(this.report.queue.dirty, key);
  }

  /** Whether the controller works on a key, or its last sync has failed. */
  isBusy(key: string): boolean {
    return this.worksOn(key) || this.failuresOf(key) > 0;
  }

  /** The number of syncs of a key that have failed in a row. */
  failuresOf(key: string): number {
    return mapGet(this.report.queue.failures, key) ?? 0;
  }

  /** The time at which a timer will enqueue the key, or null if only an event will. */
  dueAt(key: string): Micros | null {
    return mapGet(this.report.queue.dueOf, key) ?? null;
  }
}
