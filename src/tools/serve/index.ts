/** A simulated cluster for clients outside the simulation. */
export { ServedCluster } from "./cluster.ts";
export { bareFaults } from "./control/bare.ts";
export type { Control } from "./control/control.ts";
export { Pace, type Speed } from "./pace.ts";
export { startServed } from "./start.ts";
export { type ServedEvent, type ServedScenario, servedScenario, withEssentials } from "./suite.ts";
