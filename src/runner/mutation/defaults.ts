/** The defaults of `mutate`, which its printed commands leave out. Times are in seconds. */
export const MUTATE_DEFAULTS = { profile: "quick", seconds: 30, runTimeout: 60 } as const;
