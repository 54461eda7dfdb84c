import { COLLECTIONS } from "./collections.ts";
import { REGISTER_MODELS } from "./register-operations.ts";

/**
 * The names of the operations that a history may contain for each kind of checked object (model), keyed by the model's
 * name as users give it.
 */
const OPERATIONS = {
  register: Object.keys(REGISTER_MODELS.register.deeds),
  "cas-register": Object.keys(REGISTER_MODELS["cas-register"].deeds),
  kv: Object.keys(REGISTER_MODELS.kv.deeds),
  mutex: Object.keys(REGISTER_MODELS.mutex.deeds),
  ...COLLECTIONS,
  txn: ["txn"],
  etcd: ["txn", "range", "leasegrant", "leaserevoke", "compact", "defragment"],
} as const satisfies Readonly<Record<string, readonly string[]>>;

export type ModelName = keyof typeof OPERATIONS;

export const MODEL_NAMES = Object.keys(OPERATIONS) as readonly ModelName[];

/** The models that have all of these operations. */
export function modelsSupporting(fs: Iterable<string>): readonly ModelName[] {
  const names = [...fs];
  return MODEL_NAMES.filter((name) => names.every((f) => (OPERATIONS[name] as readonly string[]).includes(f)));
}
