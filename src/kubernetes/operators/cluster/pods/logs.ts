import type { Pod } from "../../../../../models/machinery/kinds/index.ts";
import { askUser, type Line } from "./answers.ts";

/**
 * Returns the log of a started container, from the option `logs`. If that gives no answer, returns an empty log and
 * records the call as unanswered.
 *
 * @param name the container's name; empty if the pod has only one container
 */
export function logOf(pod: Pod, name: string, line: Line): string {
  const container = name || pod.spec.containers[0]!.name;
  const what = `a request for the log of the container ${container}`;
  return String(askUser(line, "logs", what, (call) => line.answers.logs?.({ ...call, pod, container })) ?? "");
}
