import { defineNote as define, noteNames } from "../../kernel/index.ts";

export const note = {
  filled: define("controllers/serviceaccount-token/filled"),
  deleted: define("controllers/serviceaccount-token/deleted"),
} as const;

export const NOTE_NAMES: readonly string[] = noteNames(note);
