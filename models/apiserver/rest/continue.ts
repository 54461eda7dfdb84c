import type { Revision } from "../../store/types.ts";

/**
 * The content of a continue token: the revision of the list (0 for the latest), and the next key, relative to the
 * listed key range.
 */
export interface Continue {
  readonly revision: Revision;
  readonly start: string;
}

/** The revision in a continue token that means "the latest revision". */
export const LATEST = -1;

/** The token with which a client gets the rest of a list (apiserver storage/continue.go, where it is in base64). */
export function encodeContinue(revision: Revision, start: string): string {
  return JSON.stringify({ v: "meta.k8s.io/v1", rv: revision, start });
}

/**
 * Parses the continue token of a paginated list into the list's revision and the next key. Returns null if the token is
 * not valid.
 */
export function decodeContinue(token: string): Continue | null {
  try {
    const { v, rv, start } = JSON.parse(token) as { v?: unknown; rv?: unknown; start?: unknown };
    if (v !== "meta.k8s.io/v1" || typeof rv !== "number" || rv === 0 || typeof start !== "string") return null;
    return { revision: Math.max(0, rv), start };
  } catch {
    return null;
  }
}
