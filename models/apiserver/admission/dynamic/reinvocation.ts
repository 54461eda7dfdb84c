import type { Hook } from "./types.ts";

/**
 * If a policy or a webhook changes the object, all mutating plugins run a second time. Of the policies and webhooks,
 * only those run again that ask for it and have not seen the latest object (apiserver admission/reinvocation.go).
 */
export class Reinvocation {
  /** 0, then 1. */
  round = 0;
  /** Whether the object has changed. */
  isNeeded = false;
  /** Those that may run again, and have seen the latest object. */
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
