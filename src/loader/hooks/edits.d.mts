/**
 * After this, a module whose URL ends with `?edits=EDITION` is loaded with these sources instead of the files.
 *
 * @param sources by the URL of the file
 */
export function prepareEdition(edition: string, sources: Readonly<Record<string, string>>): Promise<void>;

/** The edited files that no module of the edition has imported. */
export function unusedEdits(edition: string): Promise<readonly string[]>;
