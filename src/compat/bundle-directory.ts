import { bundleDirectory } from "../programs/sandbox/node/modules/cache.ts";

/**
 * The directory of everything that is compiled for the sandbox. This constant exists only for importers of
 * `src/host/bundle.ts`, a module path of an earlier release.
 */
export const BUNDLES: string = bundleDirectory();
