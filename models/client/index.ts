import { type Machine, ModelBug } from "../kernel/index.ts";
import { boot } from "./boot.ts";
import { step } from "./step.ts";
import type { ClientTypes } from "./types.ts";

export { CLIENT_NOTES } from "./notes.ts";
export type * from "./types.ts";

/**
 * A client of the store, modelled on etcd's clientv3 and clientv3/concurrency. Its sessions call the members, keep
 * leases alive, and use them for locks, queues and the like. Watches run concurrently with the sessions' work. The
 * README lists the rules, and what is not modelled.
 */
export const storeClient: Machine<ClientTypes> = {
  boot: (_durable, config, clock) => boot(config, clock),
  step,
  disk: { empty: null, write: nothingIsWritten, pieces: nothingIsWritten },
};

/** Throws, because a client keeps nothing on disk and must never write a record. */
function nothingIsWritten(): never {
  throw new ModelBug("a client keeps nothing on disk");
}
