import { defineNote as define, noteNames } from "../../kernel/index.ts";

export const note = {
  aggregated: define("controllers/clusterrole-aggregation/aggregated"),
} as const;

export const NOTE_NAMES: readonly string[] = noteNames(note);
