export { JSON_CHARACTERS_MAX, parseFieldPath } from "./documents.ts";
export { prerequisitesOf, storageClass, topologyNeeded } from "./infrastructure.ts";
export { type IgnoredField, ignoredFieldsIn, ignoredInClientManifests, uncalledWebhooksIn } from "./not-simulated.ts";
export { asDecoded } from "./nulls.ts";
export { desiredPodCount, podSpecOf } from "./pod-specs.ts";
export { formatDiagnostics, readInstallation, readManifests, readStoredObjects, refusalOf } from "./read.ts";
export type * from "./types.ts";
