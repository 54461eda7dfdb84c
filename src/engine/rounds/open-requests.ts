/**
 * Describes the requests that are open together, by their shapes and by the receivers of the messages that they have
 * caused. The receivers show a change of membership, wherever the state keeps it.
 */
import { mix } from "../walks/frontier.ts";
import { shapeOf } from "../walks/shapes.ts";
import type { PathEvent } from "./execution.ts";

const SEQUENCE_MAX = 2;

/** Returns two hashes of a request of a path: beside the earlier ones of its process, and beside one of another process. */
export function openRequestsAt(path: readonly PathEvent[], at: number): readonly number[] {
  const latest = path[at]!;
  const rival = rivalOf(path, at);
  const ofRival = rival === null ? 0 : mix(compareReceivers(rival, latest), shapeOfRequest(rival));
  return [sequenceAt(path, at), mix(mix(ofRival, receiversOf(latest).length), shapeOfRequest(latest))];
}

/** Hashes the last requests of a process since its last answer, and the receivers for the request before them. */
function sequenceAt(path: readonly PathEvent[], at: number): number {
  const latest = path[at]!;
  let hash = 0;
  for (let i = at, left = SEQUENCE_MAX; i >= 0 && left >= 0; i--) {
    const event = path[i]!;
    if (event.process !== latest.process) continue;
    if (event.kind === "restart") break;
    if (i < at && hasReply(event)) left = 0;
    if (event.kind !== "operation") continue;
    hash = mix(hash, compareReceivers(event, latest));
    if (left-- > 0) hash = mix(hash, shapeOfRequest(event));
  }
  return hash;
}

/** Returns the last request of another process, unless that process has answered since. */
function rivalOf(path: readonly PathEvent[], at: number): PathEvent | null {
  let answered = 1 << path[at]!.process;
  for (let i = at - 1; i >= 0; i--) {
    const event = path[i]!;
    if (hasReply(event)) answered |= 1 << event.process;
    if (event.kind === "operation" && ((answered >> event.process) & 1) === 0) return event;
  }
  return null;
}

function hasReply({ effects }: PathEvent): boolean {
  return effects.some(({ kind }) => kind === "reply");
}

function shapeOfRequest({ input }: PathEvent): number {
  return input?.kind === "request" ? shapeOf(input.body) : 0;
}

function compareReceivers(event: PathEvent, latest: PathEvent): number {
  const own = receiversOf(event);
  const others = receiversOf(latest);
  return mix(own.length, own.filter((id) => others.includes(id)).length);
}

function receiversOf({ effects }: PathEvent): readonly string[] {
  const receivers: string[] = [];
  for (const effect of effects) if (effect.kind === "send" && !receivers.includes(effect.to)) receivers.push(effect.to);
  return receivers;
}
