import { readFileSync } from "node:fs";
import { Instance, type Paused, type Tenant } from "./instance.ts";
import { instrument } from "./instrument.ts";
import type { Journal } from "./journal.ts";

/** The types of Node have no WebAssembly. */
declare const WebAssembly: { readonly Module: new (bytes: Uint8Array) => object };

/** A program at its first pause, which is usually the start of `main`. */
export interface Snapshot {
  readonly paused: Paused;
  readonly journal: Journal;
}

const MODULES_MAX = 8;
const SNAPSHOTS_MAX = 16;
/** The number of worlds that can be alive at once without replays: see `GoProcess`. */
const INSTANCES_PER_HOST_MAX = 4;

const modules = new Map<string, GoModule>();

/** A compiled Go program, with the instances and snapshots that all its processes in this thread share. */
export class GoModule {
  readonly #compiled: object;
  /** By host. The one that has had its tenant for the longest time comes first. */
  readonly #instances = new Map<string, Instance[]>();
  readonly #snapshots = new Map<string, Snapshot>();

  /** @param file its name must change with its content */
  static load(file: string): GoModule {
    return keepRecent(modules, file, modules.get(file) ?? new GoModule(file), MODULES_MAX);
  }

  private constructor(file: string) {
    this.#compiled = new WebAssembly.Module(instrument(readFileSync(file)));
  }

  snapshot(key: string): Snapshot | undefined {
    const found = this.#snapshots.get(key);
    return found && keepRecent(this.#snapshots, key, found, SNAPSHOTS_MAX);
  }

  keepSnapshot(key: string, snapshot: Snapshot): void {
    keepRecent(this.#snapshots, key, snapshot, SNAPSHOTS_MAX);
  }

  /**
   * Gives a process an instance. The simulator does not tell when a process has ended, so this takes the instance of an
   * earlier process of the host.
   *
   * @param paused the state to put it in. Left out: nothing has run in it
   * @param addsOne the process has lost its instance before, so the host needs one more
   */
  lend(host: string, tenant: Tenant, paused: Paused | undefined, addsOne: boolean): Instance {
    const all = this.#instances.get(host) ?? [];
    const oldest = addsOne && all.length < INSTANCES_PER_HOST_MAX ? undefined : all.shift();
    if (oldest !== undefined) oldest.tenant = null;
    const instance = (paused && oldest) ?? new Instance(this.#compiled);
    if (paused !== undefined) instance.restore(paused);
    instance.tenant = tenant;
    this.#instances.set(host, [...all, instance]);
    return instance;
  }
}

/** Makes an entry the newest of a map, and drops the oldest if there are too many. */
function keepRecent<T>(map: Map<string, T>, key: string, value: T, sizeMax: number): T {
  map.delete(key);
  map.set(key, value);
  if (map.size > sizeMax) map.delete(map.keys().next().value!);
  return value;
}
