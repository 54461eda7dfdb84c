import type { Pod } from "../../../../../models/machinery/kinds/index.ts";
import { askUser, type Line } from "./answers.ts";

/**
 * The log of a container that has started. Without an answer it is empty, and that is recorded.
 *
 * @param name empty for the only container
 */
export function logOf(pod: Pod, name: string, line: Line): string {
  const container = name || pod.spec.containers[0]!.name;
  const what = `a request for the log of the container ${container}`;
  return String(askUser(line, "logs", what, (call) => line.answers.logs?.({ ...call, pod, container })) ?? "");
}
