import type { ExperimentsTask } from "../../kubernetes/check/experiment-tasks.ts";
import type { TaskKind, Tasks } from "../../runner/tasks/tasks.ts";
import * as worker from "../../runner/workers/worker.ts";

/**
 * Performs a task in a worker. For compatibility, it also accepts the task kind `ordeals` of an earlier release, which
 * runs a share of the experiments of `seatrial check`.
 */
export async function performInWorker(
  kind: TaskKind | "ordeals",
  input: Tasks[TaskKind]["input"] | ExperimentsTask,
): Promise<unknown> {
  if (kind !== "ordeals") return worker.performInWorker(kind, input as Tasks[TaskKind]["input"]);
  const { performExperimentsTask } = await import("../../kubernetes/check/experiment-tasks.ts");
  return performExperimentsTask(input as ExperimentsTask);
}
