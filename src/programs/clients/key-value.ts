/**
 * The clients and properties of a key-value server that is described by two requests. Every written value is unique, so
 * it can be found in an answer of any format.
 */
import type { ClientCall } from "../../api/clients/history.ts";
import { historyOf } from "../../api/clients/history.ts";
import { linearizable } from "../../api/invariants/linearizable.ts";
import { eventually, type RunningProcess } from "../../api/properties.ts";
import { registerModel } from "../../engine/checkers/models/register.ts";
import type { Property } from "../../engine/checkers/property.ts";
import { fc } from "../../engine/harness/fast-check.ts";
import { truncate } from "../../engine/narration/text.ts";
import type { HttpAnswer, HttpRequest, ProgramTypes } from "../sandbox/node/machine.ts";
import { type Client, NoAnswerError, withInput } from "./client.ts";
import { fillIn } from "./templates.ts";

export interface KeyValueApi {
  readonly write: HttpRequest;
  readonly read: HttpRequest;
  /** A text that the answer to a successful write has. */
  readonly acknowledgement?: string;
  readonly linearizable?: boolean;
}

type Call = ClientCall<ProgramTypes>;

const KEY = "k1";
const VALUE = /\bv\d+x\d+\b/;
const TIMEOUT_MS = 2500;
const STALE_READS = "reads during the faults are not checked, because keyValue.linearizable is false";

/** @throws Error if the write has no value */
export function keyValueOptions(api: KeyValueApi) {
  if (!JSON.stringify(api.write).includes("$(VALUE)"))
    throw new Error("keyValue.write: expected a request with $(VALUE)");
  const read = fillIn(api.read, { KEY });
  const isAcknowledged = (answer: HttpAnswer | undefined) =>
    isSuccess(answer) && answer.body.includes(api.acknowledgement ?? "");
  const step = fc.record({ pauseMs: fc.constantFrom(0, 0, 100, 600), writes: fc.boolean() });
  const isLinearizable = api.linearizable !== false;
  return {
    probe: read,
    client: withInput(fc.array(step, { minLength: 1, maxLength: 4 }), async (client, steps) => {
      let count = 0;
      // Each try has a value of its own, because one that seemed to fail may still take effect.
      const nextWrite = () => fillIn(api.write, { KEY, VALUE: `v${client.n}x${count++}` });
      for (const { pauseMs, writes } of steps) {
        await client.sleep(pauseMs);
        if (writes || !isLinearizable) await sendToSome(client, nextWrite, isAcknowledged);
        else await sendToSome(client, () => read, isRead);
      }
    }),
    properties: [
      lastWriteSurvives(isAcknowledged, isLinearizable ? [] : [STALE_READS]),
      ...(isLinearizable ? [linearizableReads(isAcknowledged)] : []),
    ],
  };
}

type Accepts = (answer: HttpAnswer | undefined) => boolean;

function isSuccess(answer: HttpAnswer | null | undefined): answer is Extract<HttpAnswer, { readonly status: number }> {
  return answer !== undefined && answer !== null && "status" in answer && answer.status < 300;
}

/** Whether an answer says what the key has. Any other may come from a host that is not the leader. */
function isRead(answer: HttpAnswer | null | undefined): answer is Extract<HttpAnswer, { readonly status: number }> {
  return isSuccess(answer) || (answer as { readonly status?: number } | null | undefined)?.status === 404;
}

/** Tries one host after the other until one accepts a request, because often only the leader does. */
async function sendToSome(client: Client, next: () => HttpRequest, accepts: Accepts): Promise<void> {
  const first = client.hosts.indexOf(client.host);
  for (const host of [...client.hosts.slice(first), ...client.hosts.slice(0, first)]) {
    try {
      if (accepts(await client.send(next(), { host, timeoutMs: TIMEOUT_MS }))) return;
    } catch (error) {
      if (!(error instanceof NoAnswerError)) throw error;
    }
  }
}

/** Returns the value that a text has, as it is or in base64, as Go encodes bytes in JSON. */
function valueIn(text: string): string | null {
  const decoded = (text.match(/(?<=")[A-Za-z0-9+/]{6,}={0,2}(?=")/g) ?? [])
    .filter(({ length }) => length % 4 === 0)
    .map(atob);
  return VALUE.exec([text, ...decoded].join(" "))?.[0] ?? null;
}

const writtenBy = ({ request }: Call) => valueIn(JSON.stringify(request));

function linearizableReads(isAcknowledged: Accepts): Property<ProgramTypes> {
  return linearizable(
    registerModel,
    (call: Call) => {
      const value = writtenBy(call);
      if (value !== null) return { kind: "write", value };
      return isRead(call.answer) && { kind: "read", value: valueIn(call.answer.body) };
    },
    { isUnknown: (call) => writtenBy(call) !== null && !isAcknowledged(call.answer) },
  );
}

/** After the faults, all hosts that answer reads have one value, and no acknowledged write has begun after its own. */
function lastWriteSurvives(isAcknowledged: Accepts, remarks: readonly string[]): Property<ProgramTypes> {
  const id = "last write survives";
  return {
    id,
    kind: "eventually",
    source: "durability: a write that was acknowledged survives every fault, until a later one replaces it",
    required: true,
    monitor(context) {
      const condition = (hosts: readonly RunningProcess<ProgramTypes>[]) => {
        const writes = historyOf(context).calls.filter(
          (call) => writtenBy(call) !== null && isAcknowledged(call.answer),
        );
        if (writes.length === 0) return true;
        const readers = hosts.flatMap(({ id, state: { seen } }) =>
          isRead(seen) ? { id, value: valueIn(seen.body) } : [],
        );
        const [first] = readers;
        if (first === undefined)
          return `no host answers a read: ${truncate(JSON.stringify(hosts[0]?.state.seen ?? null), 200)}`;
        context.reach();
        const other = readers.find(({ value }) => value !== first.value);
        if (other !== undefined)
          return `${first.id} has ${first.value ?? "no value"}, but ${other.id} has ${other.value ?? "no value"}`;
        // A write without an acknowledgement may take effect at any later time.
        const endedAt = first.value === null ? -1 : writes.find((call) => writtenBy(call) === first.value)?.returnedAt;
        const lost = writes.findLast(({ invokedAt }) => invokedAt > (endedAt ?? Number.POSITIVE_INFINITY));
        return (
          lost === undefined ||
          `${writtenBy(lost)} is lost, though ${lost.host} acknowledged it (${lost.id}): the hosts have ${first.value === null ? "no value" : `the older ${first.value}`}`
        );
      };
      return { ...eventually<ProgramTypes>(id, condition).monitor(context), remarks: () => remarks };
    },
  };
}
