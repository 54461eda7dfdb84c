import { unreachable } from "../kernel/index.ts";
import { apply, create } from "./apply.ts";
import { drain } from "./drain.ts";
import { readWrite, remove, single } from "./edit.ts";
import { get } from "./get.ts";
import type { CommandRules } from "./outcome.ts";
import { raw } from "./raw.ts";
import { undo } from "./rollout.ts";
import type { Command } from "./types.ts";

export function rulesOf({ kind }: Command): CommandRules {
  switch (kind) {
    case "apply":
      return apply;
    case "create":
      return create;
    case "scale":
    case "rolloutRestart":
    case "rolloutPause":
    case "cordon":
    case "label":
    case "annotate":
    case "patch":
      return single;
    case "setImage":
    case "taint":
    case "replace":
    case "rewrite":
      return readWrite;
    case "rolloutUndo":
      return undo;
    case "delete":
      return remove;
    case "get":
      return get;
    case "raw":
      return raw;
    case "drain":
      return drain;
    default:
      return unreachable(kind);
  }
}
