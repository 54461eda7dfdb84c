/** A simulated cluster for clients outside the simulation. */
export { ServedCluster } from "./cluster.ts";
export { bareFaults } from "./control/bare.ts";
export type { FaultController } from "./control/control.ts";
export { ClockPacer, type Speed } from "./pace.ts";
export { startServedCluster } from "./start.ts";
export { type ServedEvent, type ServedScenario, servedScenario, withNamespaceDefaults } from "./suite.ts";
