/**
 * Chooses wrong values that a bug could plausibly put into a state. They come from real states, and not from source
 * text: a condition that looks for a misspelt role must not be given that role.
 */
import {
  childOf,
  containerOf,
  copyAt,
  entriesOf,
  isContainer,
  type Place,
  parseJson,
  replaceAt,
  rootOf,
} from "../../engine/checkers/places.ts";
import { randomInt, streamKey } from "../../engine/simulator/random.ts";

/** The most values that are kept for one label. */
const VALUES_MAX = 40;

export class Damage {
  readonly #key = streamKey(1, "damage");
  #draws = 0;
  readonly #byLabel = new Map<string, unknown[]>();
  /** The strings of all states, and the ids of the processes. */
  readonly #texts = new Set<string>();
  #names: readonly string[] = [];

  /** Returns a random integer from 0 up to, but not including, `count`. */
  below(count: number): number {
    return randomInt(this.#key, this.#draws++, 0, 0, count - 1);
  }

  pick<T>(values: readonly T[]): T {
    return values[this.below(values.length)]!;
  }

  /** Remembers a value of a real state. Returns whether it is a new string, number or boolean of a label with few values. */
  learn({ label, value }: Place): boolean {
    const values = this.#byLabel.getOrInsert(label, []);
    const isNew = !values.includes(value);
    if (isNew) values[values.length < VALUES_MAX ? values.length : this.below(VALUES_MAX)] = value;
    if (typeof value === "string") this.#texts.add(value);
    return isNew && values.length < VALUES_MAX && Object(value) !== value;
  }

  /** Returns some of the values that the places with a label have had in real states. */
  valuesOf(label: string): readonly unknown[] {
    return this.#byLabel.get(label) ?? [];
  }

  /** Whether a text has been a value of a real state, or is the id of a process. */
  hasSeen(text: string): boolean {
    return this.#texts.has(text);
  }

  /** Whether a field exists at this place of any process, even of one that runs another machine. */
  existsInAnyMachine({ label }: Place): boolean {
    const withoutMachine = (text: string) => text.replace(/@[^.]*/, "");
    return this.#byLabel.keys().some((other) => withoutMachine(other) === withoutMachine(label));
  }

  learnNames(names: readonly string[]): void {
    this.#names = names;
    for (const name of names) this.#texts.add(name);
  }

  /** Whether a place exists, or could exist: an optional field or the key of a table, but not a misspelt field. */
  isPlausible({ isMissing, parent, key, label }: Place): boolean {
    if (!isMissing || typeof key !== "string") return true;
    if (Array.isArray(parent!.value)) return false;
    return this.#byLabel.has(label) || this.#texts.has(key) || /^\d+$/.test(key);
  }

  /**
   * Returns a copy of `data` in which one of the places is damaged, or all those with one label.
   *
   * @param removable the keys of `data` whose values may become undefined
   */
  apply(data: unknown, places: readonly Place[], removable: readonly unknown[] = []): unknown {
    const leaves = places.filter(({ value }) => !isContainer(value));
    const candidates = leaves.length > 0 && this.below(3) === 0 ? leaves : places;
    // Choosing the label first keeps a long list from getting all the damage.
    const label = this.pick([...new Set(candidates.map((place) => place.label))]);
    const alike = places.filter((place) => place.label === label);
    // A condition that returns early has stopped at the last place that it has read.
    const place = this.below(5) === 0 ? places.at(-1)! : this.pick(alike);
    const isRemoved = place.value !== undefined && removable.includes(place.key) && this.below(4) === 0;
    const value = isRemoved ? undefined : this.#valueFor(place, places);
    const targets = place.label === label && this.below(4) === 0 ? alike.slice(0, VALUES_MAX) : [place];
    // Each place gets a copy of its own, because no bug makes two processes share an object.
    const copy = () => copyAt(rootOf(value), () => {});
    return targets.reduce((damaged, target) => replaceAt(damaged, target, copy()), data);
  }

  /**
   * Whether a place belongs to the layout of a state, which the source text fixes: it holds an object or a list in all
   * real states, and so do all places above it. Random damage changes its content, but does not remove it.
   */
  isLayout({ parent, key, value }: Place): boolean {
    if (parent === null || parent.parent === null) return isContainer(value);
    const hasIt = (owner: object) => isContainer(Object.getOwnPropertyDescriptor(owner, String(key))?.value);
    const owners = this.valuesOf(parent.label).filter(isContainer);
    const isField = typeof key === "string" && !this.#texts.has(key);
    return isField && owners.length > 0 && owners.every(hasIt) && this.isLayout(parent);
  }

  #valueFor(place: Place, places: readonly Place[]): unknown {
    const { value, label } = place;
    if (typeof value === "boolean") return !value;
    const seen = this.valuesOf(label).filter((other) => other !== value);
    if (seen.length > 0 && this.below(2) === 0) return this.pick(seen);
    if (value === null || value === undefined) return this.#anyValue();
    if (this.below(12) === 0 && !this.isLayout(place)) return this.pick([null, undefined]);
    if (isContainer(value)) return this.#damageContainer(value, place);
    const read = places.filter((other) => typeof other.value === typeof value && other.value !== value);
    if (read.length > 0 && this.below(4) === 0) return this.pick(read).value;
    if (typeof value === "number")
      return this.pick([value + 1, value - 1, value + 2, 0, -value - 1, 100 * value + 100, ...this.#otherNumbers()]);
    if (typeof value === "bigint") return this.pick([value + 1n, value - 1n, 0n, -value - 1n, 2n ** 64n]);
    if (typeof value === "string") return this.#damageText(value);
    if (value instanceof Date) return new Date(this.pick([0, 2 * value.getTime() + 1]));
    return isNumberArray(value) ? value.map((item) => this.pick([item, item + 1, item - 1, 0])) : null;
  }

  /** Each of these is either harmless as the length of a list, or invalid. NaN would fail even `x === x`. */
  #otherNumbers(): readonly number[] {
    return [this.below(2 ** (3 + this.below(8))), this.pick([0.5, 1e5, -1e5, 2 ** 53, Number.POSITIVE_INFINITY])];
  }

  #anyText(): string {
    return this.pick(this.below(3) === 0 ? this.#names : [...this.#texts]) ?? "?";
  }

  #anyValue(): unknown {
    if (this.below(2) === 0) return this.#anyText();
    return this.below(2) === 0 ? this.pick([-1, 0, 1, 2, 1000]) : {};
  }

  #damageText(text: string): string {
    // The body of an answer is often JSON, which must stay valid.
    const parsed = [parseJson(text)];
    if (parsed[0] === undefined || this.below(4) === 0)
      return this.pick([text.padEnd(text.length + this.pick([1, 1, 2000]), "?"), "", this.#anyText(), this.#anyText()]);
    const places: Place[] = [];
    copyAt(rootOf(parsed), (place) => places.push(place));
    return JSON.stringify((this.apply(parsed, places) as unknown[])[0]) ?? "";
  }

  #damageContainer(container: object, place: Place): object {
    const entries = entriesOf(container);
    const stays = ([key, value]: (typeof entries)[number]) => this.isLayout(childOf(place, key, value));
    const operation = entries.length === 0 ? "add" : this.pick(["add", "repeat", "grow", "drop", "clear", "reverse"]);
    if (operation === "clear") return containerOf(container, entries.filter(stays));
    if (operation === "reverse") return containerOf(container, entries.toReversed());
    if (operation === "drop") {
      const index = this.below(entries.length);
      return containerOf(container, stays(entries[index]!) ? entries : entries.toSpliced(index, 1));
    }
    if (operation === "add") {
      const elsewhere = this.pick(this.valuesOf(place.label));
      const known = isContainer(elsewhere) ? this.pick(entriesOf(elsewhere)) : undefined;
      return containerOf(container, [...entries, known ?? [this.#anyText(), this.#anyValue()]]);
    }
    const [key, item] = this.pick(entries);
    const count = operation === "repeat" ? 1 : this.pick([3, 3, 12, this.below(8) === 0 ? 1100 : 110]);
    for (let i = 1; i <= count; i++)
      entries.push([variantOf(key, i), container instanceof Set ? variantOf(item, i) : item]);
    return containerOf(container, entries);
  }
}

function isNumberArray(value: unknown): value is Float64Array {
  return ArrayBuffer.isView(value) && typeof Reflect.get(value, 0) === "number";
}

function variantOf(value: unknown, n: number): unknown {
  if (isContainer(value)) return containerOf(value, entriesOf(value));
  return typeof value === "number" ? value + n : `${String(value)}${n}`;
}
