import { bundleDirectory } from "../programs/sandbox/node/modules/cache.ts";

/** The directory of everything that is compiled for the sandbox. Only the released path `src/host/bundle.ts` loads this. */
export const BUNDLES: string = bundleDirectory();
