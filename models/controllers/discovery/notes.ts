import { defineNote as define, noteNames } from "../../kernel/index.ts";

export const note = {
  added: define("controllers/discovery/resource-added"),
  removed: define("controllers/discovery/resource-removed"),
} as const;

export const NOTE_NAMES: readonly string[] = noteNames(note);
