/** The faults that simulations and `serve` name differently. Both accept either name, with their own fields. */
const NAMES = [
  { simulation: "conflict", serve: "conflicts" },
  { simulation: "laggingCache", serve: "watchLag" },
] as const;

/** Returns the name under which a simulation or `serve` injects and reports the fault `kind`. */
export function faultNameIn(place: "simulation" | "serve", kind: string): string {
  return NAMES.find(({ simulation, serve }) => kind === simulation || kind === serve)?.[place] ?? kind;
}
