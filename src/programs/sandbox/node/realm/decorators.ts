import type { Callback } from "./host.ts";

/** What compiled code calls for TypeScript's `experimentalDecorators` and `emitDecoratorMetadata`. */
export const DECORATORS = {
  /** @param given null: the member has a descriptor. Without `key`, the target is a class */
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
  /** The metadata that tsc emits for a type whose name has this value: a class, an enum, or something else. */
  typeOf(value: unknown): unknown {
    if (typeof value === "function") return value;
    const members = Object.entries(typeof value === "object" ? (value ?? {}) : {}).filter(([name]) =>
      Number.isNaN(Number(name)),
    );
    const types = [...new Set(members.map(([, member]) => typeof member))].join();
    return types === "string" ? String : types === "number" ? Number : Object;
  },
};
