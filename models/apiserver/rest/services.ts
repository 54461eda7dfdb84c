/**
 * Allocates addresses and ports for a service before it is written, and releases those that it does not need
 * (kubernetes pkg/registry/core/service/storage/alloc.go, storage.go).
 */
import { mapEntries } from "../../kernel/index.ts";
import type { KubeObject, Service } from "../../machinery/kinds/index.ts";
import { OUTCOME_UNKNOWN } from "../../store/types.ts";
import { type JobStep, planOfDelete, type RangeChange, rangesOf, startJob, stepJob } from "../allocation/index.ts";
import { note } from "../notes.ts";
import { askStore, type CallOutcome } from "../storage/calls.ts";
import { answerOf } from "../storage/repairs.ts";
import { getKey, writeIfAt } from "../storage/requests.ts";
import type { FlightDraft, ServerTurn } from "../turn.ts";
import type { Allocation, Next, ServiceWrite, Stage } from "../types.ts";
import { refusal, storeFailure } from "./answers.ts";

type Taking = Extract<Stage, { readonly kind: "take" }>;
type Giving = Extract<Stage, { readonly kind: "give" }>;
type Writing = Extract<Stage, { readonly kind: "write" }>;

const NOTHING: readonly RangeChange[] = [];

/**
 * Starts allocating the cluster IP and node ports that a service needs, with a separate store update for each of the
 * two ranges. Once they are allocated, the request continues with `write`, the service's create or update.
 */
export function take(
  turn: ServerTurn,
  flight: FlightDraft,
  service: KubeObject,
  changes: readonly RangeChange[],
  write: ServiceWrite,
): Next | null {
  return continueTaking(turn, flight, startJob(service as Service, changes), write);
}

export function takingAnswered(
  turn: ServerTurn,
  flight: FlightDraft,
  { job, write }: Taking,
  response: CallOutcome,
): Next | null {
  return continueTaking(turn, flight, nextStep(turn, job, response), write);
}

function continueTaking(turn: ServerTurn, flight: FlightDraft, [job, move]: JobStep, write: ServiceWrite): Next | null {
  switch (move.kind) {
    case "read":
    case "write":
      return askForRange(turn, flight, { kind: "take", job, write }, move);
    case "refused":
      turn.note(note.allocationRefused);
      return giveBack(turn, flight, job.service, move.undo, false, refusal(move.status));
    case "done": {
      turn.note(note.allocated);
      const after = write.kind === "update" ? write.after : NOTHING;
      return { kind: "allocated", service: move.service, write, allocation: { taken: move.taken, after } };
    }
  }
}

/** Sends the store the read or write that an allocation job for a service's addresses and ports needs next. */
function askForRange(
  turn: ServerTurn,
  flight: FlightDraft,
  stage: Taking | Giving,
  move: Extract<JobStep[1], { readonly kind: "read" | "write" }>,
): null {
  const request =
    move.kind === "read" ? getKey(move.key) : writeIfAt(move.key, move.revision, JSON.stringify(move.object));
  return askStore(turn, flight, stage, request);
}

function nextStep(turn: ServerTurn, job: JobStep[0], response: CallOutcome): JobStep {
  const answer = answerOf(response);
  if (answer.kind === "conflict") turn.note(note.allocationConflict);
  return stepJob(job, rangesOf(turn.state.config), answer);
}

/**
 * Returns the changes that release the addresses and ports which a service no longer needs after it was updated or
 * removed (alloc.go, ReleaseDeferred; storage.go, afterDelete).
 */
export function releasedBy(turn: ServerTurn, { write, object, old, allocation }: Writing): readonly RangeChange[] {
  if (write.resource !== "services") return NOTHING;
  if (object !== null) return allocation === null ? NOTHING : allocation.after;
  const services = mapEntries(turn.cacheOf("services")!.objects).map(([, service]) => service as Service);
  return planOfDelete(old as Service, services).after;
}

/**
 * Releases addresses and ports, one range after the other, and then continues the request with `next`. `released` is
 * true if the service used them until now, and false if they were allocated for a write that did not happen.
 */
export function giveBack(
  turn: ServerTurn,
  flight: FlightDraft,
  service: KubeObject,
  changes: readonly RangeChange[],
  released: boolean,
  next: Next,
): Next | null {
  return continueGiving(turn, flight, startJob(service as Service, changes), released, next);
}

export function givingAnswered(
  turn: ServerTurn,
  flight: FlightDraft,
  { job, released, next }: Giving,
  response: CallOutcome,
): Next | null {
  // The repair loop may free them now, and another service may take them. A late request must not give them back.
  if (flight.deadline <= turn.now) return null;
  return continueGiving(turn, flight, nextStep(turn, job, response), released, next);
}

function continueGiving(
  turn: ServerTurn,
  flight: FlightDraft,
  [job, move]: JobStep,
  released: boolean,
  next: Next,
): Next | null {
  switch (move.kind) {
    case "read":
    case "write":
      return askForRange(turn, flight, { kind: "give", job, released, next }, move);
    case "refused":
    case "done":
      // If a range could not be written, the repair loop frees what was not given back.
      if (released) turn.note(note.allocationReleased);
      return next;
  }
}

/**
 * Releases the addresses and ports that were allocated for a write that was rejected and has certainly not happened.
 */
export function revert(
  turn: ServerTurn,
  flight: FlightDraft,
  service: KubeObject,
  allocation: Allocation | null,
  next: Next,
): Next | null {
  if (allocation === null || allocation.taken.length === 0) return next;
  turn.note(note.allocationReverted);
  return giveBack(turn, flight, service, allocation.taken, false, next);
}

/**
 * Ends a request whose write has failed. The addresses and ports allocated for the write are released only if the write
 * has certainly not happened.
 */
export function failed(
  turn: ServerTurn,
  flight: FlightDraft,
  object: KubeObject,
  allocation: Allocation | null,
  response: CallOutcome,
): Next | null {
  const next = refusal(storeFailure(response));
  if (response?.kind === "error" && !OUTCOME_UNKNOWN.includes(response.code))
    return revert(turn, flight, object, allocation, next);
  if (allocation !== null && allocation.taken.length > 0) turn.note(note.allocationKept);
  return next;
}
