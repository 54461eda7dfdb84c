/** Images from this registry cannot be pulled. */
export const BROKEN_REGISTRY = "broken.example.com";

/**
 * The image to which a rollout updates. It answers requests only after a second, which exposes a missing readiness
 * probe.
 */
export const NEW_VERSION = "registry.example.com/new-version:2";
export const NEW_VERSION_START_MS = 1000;

/**
 * The default behaviour of an image: its program accepts no new connections after SIGTERM, and exits once it has
 * answered the open requests.
 */
export const ORDINARY = { image: "*", closesOnSigterm: true, pullMs: 1000, stopsAfterMs: 1000 };

/**
 * The simulated behaviour of container images in a cluster that runs users' manifests: images from the broken registry
 * cannot be pulled, a rollout's new version takes time to start, and all others have the default behaviour.
 */
export const IMAGES = [
  { image: `${BROKEN_REGISTRY}/*`, pullFails: true },
  { ...ORDINARY, image: NEW_VERSION, startsAfterMs: NEW_VERSION_START_MS },
  ORDINARY,
];
