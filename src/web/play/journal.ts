export type { InitialScenario } from "./protocol.ts";
