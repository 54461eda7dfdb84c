import type { Resident } from "./node/resident.ts";

/** A function that formats a message to or from a service for people to read. */
export type MessageFormatter = (bytes: string, isAnswer: boolean) => string;
/** A program that the program under test depends on, such as a database. Faults affect it like any other process. */
export interface Service {
  /** The service's main file, as a path or a URL. */
  readonly program: string | URL;
  readonly env?: Readonly<Record<string, string>>;
  /**
   * Whether faults are injected into the service's process and host. Defaults to true. Network faults between the
   * service and other processes occur either way.
   */
  readonly mayFail?: boolean;
  /** The port on which the service listens. The `localhost` option of `simulate` needs it. */
  readonly port?: number;
  /** The implementation that runs the service, if there are several. Scenarios and results record it. */
  readonly engine?: string;
  /**
   * A note about a limitation that applies to all runs with this service. It is shown next to the verdict, after the
   * service's name.
   */
  readonly remark?: string;
  /**
   * A note about a limitation of this service, shown next to the verdict for scenarios that do not name the service's
   * implementation (engine). It replaces `remark`, the note for all other scenarios.
   */
  readonly remarkWithoutEngine?: string;
  /** Formats a message to or from the service, for `replay`. If omitted, the service is assumed to speak HTTP. */
  readonly wording?: MessageFormatter;
  /**
   * Returns a part of the service that is slow to start, and so stays alive in a worker between runs. The service's
   * program accesses its exports as `$resident`.
   *
   * @param engine the engine that the scenario names, if any
   */
  readonly resident?: (engine?: string) => Resident;
}
