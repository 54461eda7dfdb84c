export type { ServedScenario } from "./suite.ts";
