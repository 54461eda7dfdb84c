import type { Hook } from "./types.ts";

/**
 * Tracks which mutating policies and webhooks must run again. If one of them changes the object, all mutating plugins
 * run a second time, but a policy or a webhook runs again only if its `reinvocationPolicy` is `IfNeeded` and it has not
 * seen the latest object (apiserver admission/reinvocation.go).
 */
export class Reinvocation {
  /** The pass through the mutating plugins: 0 for the first, 1 for the reinvocation. */
  round = 0;
  /** Whether a second pass is needed, because the object has changed. */
  isNeeded = false;
  /** The names of the policies and webhooks that allow reinvocation and have seen the latest object. */
  #current: string[] = [];
  readonly #outdated = new Set<string>();

  isDue(name: string): boolean {
    return this.round === 0 || this.#outdated.has(name);
  }

  ran(name: string, { reinvocationPolicy }: Hook, hasChangedObject: boolean): void {
    if (hasChangedObject) this.changed();
    if (reinvocationPolicy === "IfNeeded") this.#current.push(name);
  }

  changed(): void {
    this.isNeeded = true;
    for (const name of this.#current) this.#outdated.add(name);
    this.#current = [];
  }
}
