import { defineNote as define, noteNames } from "../../kernel/index.ts";

export const note = {
  created: define("controllers/endpoints/created"),
  updated: define("controllers/endpoints/updated"),
  deleted: define("controllers/endpoints/deleted"),
  mirrored: define("controllers/endpoints/mirrored"),
} as const;

export const NOTE_NAMES: readonly string[] = noteNames(note);
