import type { WorldSpec } from "../types.ts";
import { APPS_WORLDS } from "./apps.ts";
import { BATCH_WORLDS } from "./batch.ts";
import { LIFECYCLE_WORLDS } from "./lifecycle.ts";
import { SERVICE_WORLDS } from "./services.ts";
import { STORAGE_WORLDS } from "./storage.ts";

export const WORLDS: readonly WorldSpec[] = [
  ...APPS_WORLDS,
  ...BATCH_WORLDS,
  ...SERVICE_WORLDS,
  ...LIFECYCLE_WORLDS,
  ...STORAGE_WORLDS,
];
