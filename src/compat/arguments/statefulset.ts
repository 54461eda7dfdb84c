import { statusOf } from "../../../models/controllers/statefulset/status.ts";
import * as sync from "../../../models/controllers/statefulset/sync.ts";
import type { CountedSight, StatefulSetTask, StatefulSetTurn } from "../../../models/controllers/statefulset/types.ts";
import { type Released, upgradeArgument, type WithFields } from "./upgrade.ts";

type Task<Kind extends StatefulSetTask["kind"]> = Extract<StatefulSetTask, { readonly kind: Kind }>;
type WithReleasedSight<T> = WithFields<T, { readonly sight: Released<CountedSight, "countedAt"> }>;
type ReleasedTask =
  | Exclude<StatefulSetTask, Task<"act" | "status" | "truncate">>
  | WithReleasedSight<Task<"act">>
  | WithReleasedSight<Task<"status">>
  | WithReleasedSight<Released<Task<"truncate">, "status">>;

/**
 * Converts a StatefulSet controller's task from an earlier release's form, by adding the fields that it lacks. Such a
 * task does not say when its pods were counted, so they count as of this step.
 */
function upgradeTask(task: ReleasedTask, [{ wall }]: [StatefulSetTurn, ...unknown[]]): StatefulSetTask {
  if (task.kind !== "act" && task.kind !== "status" && task.kind !== "truncate") return task;
  const sight = { countedAt: wall, ...task.sight };
  return { ...task, sight, status: task.status ?? statusOf(sight, [], wall) };
}

export const answered = upgradeArgument(sync.answered, 2, upgradeTask);
