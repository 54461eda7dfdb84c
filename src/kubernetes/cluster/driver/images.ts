/** Images from this registry cannot be pulled. */
export const BROKEN_REGISTRY = "broken.example.com";

/** The image of a rollout. It answers only after a second, so that a missing readiness probe shows. */
export const NEW_VERSION = "registry.example.com/new-version:2";
export const NEW_VERSION_START_MS = 1000;

/** Programs take no new connections after SIGTERM, and end once they have answered. */
export const ORDINARY = { image: "*", closesOnSigterm: true, pullMs: 1000, stopsAfterMs: 1000 };

/** The behaviour of images in a cluster for users' manifests. */
export const IMAGES = [
  { image: `${BROKEN_REGISTRY}/*`, pullFails: true },
  { ...ORDINARY, image: NEW_VERSION, startsAfterMs: NEW_VERSION_START_MS },
  ORDINARY,
];
