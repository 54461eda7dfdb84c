import type { ExperimentsTask } from "../../kubernetes/check/experiment-tasks.ts";
import type { TaskKind, Tasks } from "../../runner/tasks/tasks.ts";
import * as worker from "../../runner/workers/worker.ts";

/** Performs a task. The released kind `ordeals` runs a share of the experiments of `check`. */
export async function performInWorker(
  kind: TaskKind | "ordeals",
  input: Tasks[TaskKind]["input"] | ExperimentsTask,
): Promise<unknown> {
  if (kind !== "ordeals") return worker.performInWorker(kind, input as Tasks[TaskKind]["input"]);
  const { performExperimentsTask } = await import("../../kubernetes/check/experiment-tasks.ts");
  return performExperimentsTask(input as ExperimentsTask);
}
