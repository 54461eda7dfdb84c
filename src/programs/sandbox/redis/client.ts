/** One connection, and what Redis remembers of it. */
export class Client {
  readonly id: number;
  readonly send: (bytes: string) => void;
  version: 2 | 3 = 2;
  database = 0;
  name = "";
  /** Commands since MULTI; null: there was none. */
  queue: (readonly string[])[] | null = null;
  /** One of them was refused. */
  isSpoiled = false;
  /** The commands that EXEC has just run. */
  executed: readonly (readonly string[])[] | null = null;
  /** Databases and keys since WATCH. */
  readonly watched = new Set<string>();
  hasSeenChange = false;
  readonly channels = new Set<string>();
  readonly patterns = new Set<string>();
  /** It waits for a key. Its next commands have to wait, too. */
  isBlocked = false;
  /** Takes the commands that have waited. */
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
