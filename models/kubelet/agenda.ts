import type { Micros } from "../kernel/index.ts";
import type { Agenda, Due } from "./types.ts";

/**
 * An agenda without items. The agenda, which holds the kubelet's scheduled tasks, is a sorted list: it has only a few
 * items for each pod of the node, so a tree would be slower.
 */
export const EMPTY_AGENDA: Agenda = [];

/**
 * Returns the kubelet's list of scheduled tasks (its agenda) with the named task added, or moved to the time `at`. An
 * `at` of 0 removes the task.
 */
export function withDue(agenda: Agenda, name: string, at: Micros): Agenda {
  const before = indexOf(agenda, name);
  if (before < 0 ? at === 0 : agenda[before]!.at === at) return agenda;
  const changed: Due[] = [];
  let placed = at === 0;
  for (let i = 0; i < agenda.length; i++) {
    if (i === before) continue;
    const other = agenda[i]!;
    if (!placed && (at < other.at || (at === other.at && name < other.name))) {
      changed.push({ name, at });
      placed = true;
    }
    changed.push(other);
  }
  if (!placed) changed.push({ name, at });
  return changed;
}

/** Returns the time at which the kubelet's scheduled task of this name is due, or 0 if it is not scheduled. */
export function dueOf(agenda: Agenda, name: string): Micros {
  const index = indexOf(agenda, name);
  return index < 0 ? 0 : agenda[index]!.at;
}

function indexOf(agenda: Agenda, name: string): number {
  for (let i = 0; i < agenda.length; i++) if (agenda[i]!.name === name) return i;
  return -1;
}
