/**
 * The API faults that have one name in simulations and another in `seatrial serve`, with both names. Each place accepts
 * either name, but keeps its own fields for the fault.
 */
const NAMES = [
  { simulation: "conflict", serve: "conflicts" },
  { simulation: "laggingCache", serve: "watchLag" },
] as const;

/** Returns the name under which a simulation or `serve` injects and reports the fault `kind`. */
export function faultNameIn(place: "simulation" | "serve", kind: string): string {
  return NAMES.find(({ simulation, serve }) => kind === simulation || kind === serve)?.[place] ?? kind;
}
