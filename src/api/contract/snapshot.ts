import { fieldOf } from "../../engine/simulator/collections.ts";
import { contentsOf, type Shape, setContents, shapeOf } from "./objects.ts";

/**
 * The number of objects of one value after which a snapshot starts to skip those that it has seen. Recording a few
 * objects twice is cheaper than keeping a set, but a cycle must end.
 */
const UNCHECKED_OBJECTS = 200;

/**
 * The contents of all objects that are reachable from the arguments of a call, to detect and undo changes in place. The
 * lists are reused, so that a snapshot of plain data allocates nothing.
 */
export class Snapshot {
  /** The number of recorded objects. */
  count = 0;
  /** Whether any recorded object is opaque. */
  hasOpaque = false;
  readonly #objects: object[] = [];
  readonly #shapes: Shape[] = [];
  /** The contents of object `i` are in `#contents`, from `#starts[i]` up to `#starts[i + 1]`. */
  readonly #starts: number[] = [0];
  readonly #contents: unknown[] = [];

  clear(): void {
    this.count = 0;
    this.hasOpaque = false;
  }

  /** Records a value and all that it holds. */
  add(root: unknown): void {
    if (typeof root !== "object" || root === null) return;
    const objects = this.#objects;
    const contents = this.#contents;
    const first = this.count;
    let count = first;
    let end = this.#starts[first]!;
    let seen: Set<object> | null = null;
    objects[count++] = root;
    for (let i = first; i < count; i++) {
      const object = objects[i]!;
      // Reading a prototype takes longer than recording a small object.
      let shape: Shape = Array.isArray(object) ? "array" : object.constructor === Object ? "plain" : shapeOf(object);
      if (shape === "opaque") this.hasOpaque = true;
      if (i - first >= UNCHECKED_OBJECTS) {
        seen ??= new Set();
        // The contents of an opaque object are not recorded.
        if (seen.has(object)) shape = "opaque";
        else seen.add(object);
      }
      if (shape === "plain") {
        const countBefore = count;
        const endBefore = end;
        for (const key in object) {
          // biome-ignore lint/suspicious/noPrototypeBuiltins: V8 removes only this form of the test from such a loop
          if (!Object.prototype.hasOwnProperty.call(object, key)) {
            shape = "instance";
            count = countBefore;
            end = endBefore;
            break;
          }
          const part = fieldOf(object, key);
          contents[end++] = key;
          contents[end++] = part;
          if (typeof part === "object" ? part !== null : typeof part === "function") objects[count++] = part as object;
        }
      }
      if (shape !== "plain") {
        const parts = shape === "array" ? (object as unknown[]) : contentsOf(object, shape);
        for (let j = 0; j < parts.length; j++) {
          const part = parts[j];
          contents[end++] = part;
          if (typeof part === "object" ? part !== null : typeof part === "function") objects[count++] = part as object;
        }
      }
      this.#shapes[i] = shape;
      this.#starts[i + 1] = end;
    }
    this.count = count;
  }

  /** Returns the positions of the objects that have changed since they were recorded, or null if none has. */
  changes(): number[] | null {
    let changed: number[] | null = null;
    for (let i = 0; i < this.count; i++) {
      if (this.#isUnchanged(i)) continue;
      changed ??= [];
      changed.push(i);
    }
    return changed;
  }

  objectAt(position: number): object {
    return this.#objects[position]!;
  }

  /** Gives the objects at these positions their recorded contents. */
  restore(positions: readonly number[]): void {
    for (const i of positions)
      setContents(this.#objects[i]!, this.#shapes[i]!, this.#contents.slice(this.#starts[i], this.#starts[i + 1]));
  }

  #isUnchanged(i: number): boolean {
    const object = this.#objects[i]!;
    const shape = this.#shapes[i]!;
    const contents = this.#contents;
    const end = this.#starts[i + 1]!;
    let at = this.#starts[i]!;
    if (shape === "plain") {
      for (const key in object) {
        if (at === end || contents[at] !== key) return false;
        if (!isSame(contents[at + 1], fieldOf(object, key))) return false;
        at += 2;
      }
      return at === end;
    }
    const parts = shape === "array" ? (object as unknown[]) : contentsOf(object, shape);
    if (parts.length !== end - at) return false;
    for (let j = 0; j < parts.length; j++) if (!isSame(contents[at + j], parts[j])) return false;
    return true;
  }
}

function isSame(left: unknown, right: unknown): boolean {
  return left === right || Object.is(left, right);
}
