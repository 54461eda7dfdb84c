import { expect, test } from "vitest";
import { renameSettings } from "./renamed-settings.ts";

const field = (name: string, tag: string) => `\t${name} uint64${tag && ` \`json:"${tag}"\``}\n`;
const config = (prefix: string, catchUp: string) =>
  field("Limit", `${prefix}compaction-batch-limit`) +
  field("Interval", `${prefix}watch-progress-notify-interval`) +
  field("SnapshotCatchUpEntries", catchUp);
const renamed = (source: string) =>
  renameSettings("v3", () => source).reduce((text, { find, replace }) => text.replace(find, replace), source);

const CURRENT = config("", "snapshot-catchup-entries");
const OLDER = config("experimental-", "experimental-snapshot-catch-up-entries");

test("older releases get the current names, and one with both names stays as it is", () => {
  const sources = [config("experimental-", ""), OLDER, OLDER + CURRENT];
  expect(sources.map(renamed)).toEqual([CURRENT, CURRENT, OLDER + CURRENT]);
});

test("a release with an unknown name is refused", () => {
  expect(() => renamed(config("", "other"))).toThrow("expected the setting snapshot-catchup-entries");
});
