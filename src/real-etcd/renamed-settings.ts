/**
 * Gives an older release the current names of its settings. No configuration file suits all releases: etcd silently
 * ignores a name that it does not know, and release 3.6 refuses two names of one setting.
 */
import { BuildRefusal } from "../programs/sandbox/go/build/index.ts";
import type { GoFix } from "../programs/sandbox/go/fixes.ts";

const FILE = "embed/config.go";
const tagOf = (name: string) => ` \`json:"${name}"\`\n`;

/** The ends of the declarations that older releases have for a setting. */
const OLDER_DECLARATIONS = {
  "compaction-batch-limit": [tagOf("experimental-compaction-batch-limit")],
  "watch-progress-notify-interval": [tagOf("experimental-watch-progress-notify-interval")],
  "snapshot-catchup-entries": [tagOf("experimental-snapshot-catch-up-entries"), "SnapshotCatchUpEntries uint64\n"],
};

/** @throws BuildRefusal if the release has a setting under none of its names */
export function renameSettings(origin: string, read: (file: string) => string): GoFix["edits"] {
  const source = read(FILE);
  return Object.entries(OLDER_DECLARATIONS).flatMap(([name, older]) => {
    if (source.includes(`json:"${name}"`)) return [];
    const find = older.find((text) => source.includes(text));
    if (find === undefined) throw new BuildRefusal(origin, `expected the setting ${name} in server/${FILE}`);
    return { file: FILE, find, replace: find.replace(/( `.*`)?\n/, tagOf(name)) };
  });
}
