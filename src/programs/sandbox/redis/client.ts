/** A client connection, with the state that Redis keeps for it. */
export class Client {
  readonly id: number;
  readonly send: (bytes: string) => void;
  version: 2 | 3 = 2;
  database = 0;
  name = "";
  /** The commands queued since MULTI, or null if no transaction is open. */
  queue: (readonly string[])[] | null = null;
  /** Whether a command was rejected since MULTI, so that EXEC will abort the transaction. */
  isSpoiled = false;
  /** The commands that EXEC has just run. */
  executed: readonly (readonly string[])[] | null = null;
  /** The keys that the client watches with WATCH, each together with its database number. */
  readonly watched = new Set<string>();
  hasSeenChange = false;
  readonly channels = new Set<string>();
  readonly patterns = new Set<string>();
  /** Whether the client is blocked, waiting for a key. Its later commands have to wait too. */
  isBlocked = false;
  /** Resumes processing the commands that the client sent while it was blocked. */
  proceed: () => void = () => {};

  constructor(id: number, send: (bytes: string) => void) {
    this.id = id;
    this.send = send;
  }

  get isSubscribed(): boolean {
    return this.channels.size + this.patterns.size > 0;
  }

  forget(): void {
    this.watched.clear();
    this.hasSeenChange = false;
  }

  endTransaction(): void {
    this.queue = null;
    this.isSpoiled = false;
    this.forget();
  }
}
