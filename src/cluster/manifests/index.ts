export { JSON_CHARACTERS_MAX, pathOf } from "./documents.ts";
export { placesNeeded, storageClass, surroundingsOf } from "./infrastructure.ts";
export { ignoredIn } from "./not-simulated.ts";
export { podSpecOf, podsWanted } from "./pod-specs.ts";
export { describeFlaws, readManifests, readStoredObjects } from "./read.ts";
export type * from "./types.ts";
