const SLOTS = 64;

/**
 * A fast map for a few names that are looked up at every event, such as the kinds of messages. It caches the most
 * recently used name of each length, because V8 inlines that string comparison, whereas a Map lookup costs a call and a
 * hash.
 */
export class NameTable<V> {
  readonly #make: (name: string) => V;
  readonly #entries = new Map<string, Entry<V>>();
  readonly #last = new Array<Entry<V> | undefined>(SLOTS);

  /** @param make gives the value of a name when it is first asked for */
  constructor(make: (name: string) => V) {
    this.#make = make;
  }

  get(name: string): V {
    const last = this.#last[name.length % SLOTS];
    return last !== undefined && last.name === name ? last.value : this.#find(name);
  }

  #find(name: string): V {
    let entry = this.#entries.get(name);
    if (entry === undefined) {
      entry = { name, value: this.#make(name) };
      this.#entries.set(name, entry);
    }
    this.#last[name.length % SLOTS] = entry;
    return entry.value;
  }
}

interface Entry<V> {
  readonly name: string;
  readonly value: V;
}
