/** Whether seatrial runs from its sources. */
export const isCheckout: boolean;

/** Lets Node.js load seatrial's own sources, where they are not compiled. */
export function acceptOwnSources(): void;

/**
 * Lets Node.js load a user's project: TypeScript as its `tsconfig.json` says, with `paths`, and `seatrial` as this very copy.
 *
 * @param file an absolute path in the project
 */
export function acceptProjectOf(file: string): Promise<void>;

/**
 * Registers module hooks.
 *
 * @param file their module, from the folder of this one
 */
export function registerHooks(file: string, options?: { readonly data: unknown }): void;
