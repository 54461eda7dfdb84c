import type { Resident } from "./node/resident.ts";

/** Describes a message that a service receives or sends. */
export type MessageFormatter = (bytes: string, isAnswer: boolean) => string;
/** A program that the tested one needs, such as a database. It fails like any other process. */
export interface Service {
  /** Its main file: a path or a URL. */
  readonly program: string | URL;
  readonly env?: Readonly<Record<string, string>>;
  /** Whether faults affect its process and host [true]. The network between it and others fails in any case. */
  readonly mayFail?: boolean;
  /** The port on which it listens. The option `localhost` of `simulate` needs it. */
  readonly port?: number;
  /** The implementation that runs it, if there are several. Scenarios and results record it. */
  readonly engine?: string;
  /** A limit of all its runs. It is shown beside the verdict, after its name. */
  readonly remark?: string;
  /** A limit of its runs in scenarios that name no engine. It takes the place of `remark`. */
  readonly remarkWithoutEngine?: string;
  /** Formats a message to or from it, for `replay`. Left out: it talks http. */
  readonly wording?: MessageFormatter;
  /**
   * A part that takes long to start and stays in a worker. The program finds its exports as `$resident`.
   *
   * @param engine the one that the scenario names, if any
   */
  readonly resident?: (engine?: string) => Resident;
}
