/** Records what the client functions of a run have done, and shows whether another run still does all of that. */
import type { ClientCall, ClientHistory, HistoryEntry } from "../../api/clients/history.ts";
import { fieldsOf } from "../../api/inputs/requests.ts";
import { digestOf } from "../../api/inputs/values.ts";
import { samePlainData } from "../../engine/checkers/plain-data.ts";
import type { SavedInputs } from "../../engine/harness/suite/saved-inputs.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { parseJson } from "../sandbox/json.ts";
import type { HttpRequest, ProgramTypes } from "../sandbox/node/machine.ts";
import { editRequests, type RequestEdit } from "./runner.ts";

type Call = ClientCall<ProgramTypes>;
type History = ClientHistory<ProgramTypes>;
type SavedCalls = NonNullable<SavedInputs["calls"]>;

/** A call or an operation of a client function. */
interface Action {
  readonly entry: HistoryEntry;
  readonly fields: readonly { readonly path: string; readonly checksum: string }[];
  /** Whether it leaves the state of the system as it is. */
  readonly isSafe: boolean;
}

/** Returns the calls and operations of each client in their order, each as the checksums of its fields. */
export function callsOf(history: History): SavedCalls {
  const describe = (actions: readonly Action[]) =>
    actions.map(({ fields }) => fields.map(({ checksum }) => checksum).join(" "));
  return Object.fromEntries([...actionsByClient(history)].map(([client, actions]) => [client, describe(actions)]));
}

/**
 * Returns the paths of the fields that the saved calls have got since. Returns null unless each client still makes its
 * saved calls in their order. Only reads may come between them, because another call may change the state in which the
 * bug showed.
 */
export function addedFieldsOf(history: History, saved: SavedCalls): ReadonlySet<string> | null {
  const present = actionsByClient(history);
  const added: string[] = [];
  for (const [client, calls] of Object.entries(saved)) {
    const wanted = calls.map((call) => call.split(" "));
    for (const { fields, isSafe } of present.get(client) ?? []) {
      if (wanted[0]?.every((checksum) => fields.some((field) => field.checksum === checksum))) {
        const checksums = wanted.shift()!;
        added.push(...fields.filter(({ checksum }) => !checksums.includes(checksum)).map(({ path }) => path));
      } else if (!isSafe) break;
    }
    if (wanted.length > 0) return null;
  }
  // The later messages of a stream cannot be sent without their added fields.
  return added.some((path) => path.startsWith(".sent")) ? null : new Set(added);
}

/** Returns a suite whose client functions leave out the added fields, except for values that they were saved with. */
export function withoutAddedFields(suite: AnySuite, added: ReadonlySet<string>, saved: SavedCalls): AnySuite {
  const edit: RequestEdit = (client, request) => {
    const checksums = (saved[client] ?? []).flatMap((call) => call.split(" "));
    const isAdded = (path: string, value: unknown) => added.has(path) && !checksums.includes(checksumOf(path, value));
    const body = bodyOf(request);
    const kept: HttpRequest = without({ ...request, body }, ".request", isAdded) ?? {};
    if (body === request.body) return kept;
    return { ...kept, body: samePlainData(kept.body, body) ? request.body : JSON.stringify(kept.body) };
  };
  const clients: AnySuite["clients"] = (world, scenario) => {
    const made = suite.clients!(world, scenario);
    editRequests(world, edit);
    return made;
  };
  return { ...suite, clients };
}

/** Removes fields from a value, and the objects and lists that had only such fields. Paths are those of `fieldsOf`. */
function without(value: unknown, path: string, isRemoved: (path: string, value: unknown) => boolean): unknown {
  if (typeof value !== "object" || value === null) return isRemoved(path, value) ? undefined : value;
  if (!fieldsOf(value, path).some((field) => isRemoved(field.path, field.value))) return value;
  const isList = Array.isArray(value);
  const kept = Object.entries(value)
    .map(([key, item]) => [key, without(item, isList ? `${path}[]` : `${path}.${key}`, isRemoved)])
    .filter(([, item]) => item !== undefined);
  if (kept.length === 0) return undefined;
  return isList ? kept.map(([, item]) => item) : Object.fromEntries(kept);
}

/** Returns the body of a request, as data if it is JSON text. */
function bodyOf({ body }: HttpRequest): unknown {
  return (typeof body === "string" && parseJson(body)) || body;
}

function actionsByClient({ calls, operations }: History): ReadonlyMap<string, readonly Action[]> {
  // A single request counts as a client that has the name of its call.
  const own = calls.filter(({ id, client }) => id !== client);
  const actions: Action[] = [
    ...own.map((entry) => ({ entry, fields: checksumsOf(factsOf(entry, calls)), isSafe: isRead(entry) })),
    // The calls of an operation are actions of their own.
    ...operations.map((entry) => ({ entry, fields: checksumsOf([entry.name, { input: entry.input }]), isSafe: true })),
  ];
  actions.sort((one, other) => one.entry.invokedAt - other.entry.invokedAt);
  return Map.groupBy(actions, ({ entry }) => entry.client);
}

/** A call tests a race only if it overlaps another call, and a fault only if that fault keeps it from an answer. */
function factsOf({ host, request, stream, outcome, invokedAt, startMs, endMs }: Call, all: readonly Call[]): object {
  const { method = "" } = request;
  const overlaps = all.some((other) => other.invokedAt < invokedAt && (other.endMs === null || other.endMs > startMs));
  return {
    host,
    request: { ...request, method, body: bodyOf(request) },
    sent: stream?.sent,
    overlaps: overlaps || undefined,
    isUnanswered: (outcome === "unknown" && endMs !== null) || undefined,
  };
}

function isRead({ request: { method = "GET", grpc, body }, stream }: Call): boolean {
  return ["GET", "HEAD"].includes(method) && [grpc, body, stream].every((part) => part === undefined);
}

function checksumsOf(facts: object): Action["fields"] {
  const given = fieldsOf(facts).filter(({ value }) => value !== undefined);
  return given.map(({ path, value }) => ({ path, checksum: checksumOf(path, value) }));
}

function checksumOf(path: string, value: unknown): string {
  return digestOf([path, digestOf(value, path)]).toString(36);
}
