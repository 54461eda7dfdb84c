import { JSON_COMMANDS } from "../../models/store/index.ts";
import type { Command, CommandText } from "../../models/store/types.ts";
import { LruCache } from "../../src/engine/simulator/lru-cache.ts";

/** Enough for all commands that members of one cluster have not applied yet. */
const commands = new LruCache<Command>(1024);

/** Parses each command of the log only once for all members and properties, or not at all if it was written here. */
export const COMMANDS: CommandText = {
  read(text) {
    let command = commands.get(text);
    if (command === undefined) {
      command = JSON_COMMANDS.read(text);
      commands.set(text, command);
    }
    return command;
  },
  write(command) {
    const text = JSON_COMMANDS.write(command);
    commands.set(text, command);
    return text;
  },
};
