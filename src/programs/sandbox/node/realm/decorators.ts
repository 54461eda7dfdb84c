import type { Callback } from "./host.ts";

/**
 * The runtime helpers that compiled code calls for TypeScript's `experimentalDecorators` and `emitDecoratorMetadata`.
 */
export const DECORATORS = {
  /**
   * Applies decorators to a class member, or to the class itself if there is no `key`.
   *
   * @param given the member's property descriptor, or null to read the descriptor from `target`
   */
  decorate(decorators: readonly (Callback | undefined)[], target: object, key?: PropertyKey, given?: unknown): unknown {
    if (key === undefined) return decorators.reduceRight((made: unknown, one) => one?.(made) || made, target);
    const first = given === null ? Object.getOwnPropertyDescriptor(target, key) : given;
    const descriptor = decorators.reduceRight((made: unknown, one) => one?.(target, key, made) || made, first);
    if (descriptor) Object.defineProperty(target, key, descriptor);
    return descriptor;
  },
  decorateParam: (index: number, decorator: Callback) => (target: object, key: unknown) =>
    void decorator(target, key, index),
  decorateMetadata: (key: string, value: unknown) => (Reflect as { metadata?: Callback }).metadata?.(key, value),
  /**
   * Returns the decorator metadata that tsc would emit for a type, given the runtime value of the type's name: the
   * class itself for a class, `String` or `Number` for an enum, and otherwise `Object`.
   */
  typeOf(value: unknown): unknown {
    if (typeof value === "function") return value;
    const members = Object.entries(typeof value === "object" ? (value ?? {}) : {}).filter(([name]) =>
      Number.isNaN(Number(name)),
    );
    const types = [...new Set(members.map(([, member]) => typeof member))].join();
    return types === "string" ? String : types === "number" ? Number : Object;
  },
};
