import type { Script } from "node:vm";
import { nodeLibrary } from "../programs/sandbox/node/platform.ts";

/** @deprecated Node's library is now compiled at the first start of a program. */
export const NODE_LIBRARY: Script = nodeLibrary();
