import { useState } from "preact/hooks";
import type { ProcessId } from "../../../../models/kernel/index.ts";
import { WEIGHT } from "../../../engine/narration/narrator.ts";
import { quoteValue } from "../../../engine/narration/text.ts";
import { countUpTo } from "../../../engine/simulator/collections.ts";
import { changesBetween, fieldsOf, type RedactingReplacer, type StateChange, sortByRelevance } from "../changes.ts";
import { type Recording, type Row, stateAfter } from "../recording.ts";
import { secondsText } from "./view.ts";

interface Properties {
  readonly recording: Recording;
  readonly row: Row;
  /** The process that the reader has selected, or null to show the process that the event is about. */
  readonly chosen: ProcessId | null;
  readonly onChoose: (id: ProcessId | null) => void;
  readonly onGoTo: (row: Row) => void;
  readonly redact: RedactingReplacer;
  /** The text of the violation. State changes that it mentions are listed first. */
  readonly topic: string;
}

/**
 * The number of state changes that are shown at first (`CHANGES_SHOWN`), and the most that are shown (`CHANGES_MAX`).
 */
const CHANGES_SHOWN = 12;
const CHANGES_MAX = 500;
const LINES_MAX = 8;

/** Shows a process after an event: its latest activity, the changes that its last step made, and its whole state. */
export function StatePanel({ recording, row, chosen, onChoose, onGoTo, redact, topic }: Properties) {
  const ids = [...recording.states.keys()];
  const id = chosen ?? concernedBy(row, recording, ids);
  if (id === undefined) return null;
  const { now, before, isRestarted } = stateAfter(recording, id, row.event);
  const changes = now === null || before === null ? [] : changesBetween(before, now, redact, CHANGES_MAX);
  const sender = row.sentEvent !== null && chosen === null && recording.states.has(row.who) ? row.who : null;
  return (
    <section role="tabpanel" aria-label="Processes">
      <p>
        <select
          aria-label="The process that is shown"
          value={chosen ?? ""}
          onChange={({ currentTarget }) => onChoose(currentTarget.value || null)}
        >
          <option value="">{id} (the event is about it)</option>
          {ids.map((one) => (
            <option key={one}>{one}</option>
          ))}
        </select>
        {now === null && <b class="violated"> is not running</b>}
      </p>
      <Log recording={recording} row={row} id={id} onGoTo={onGoTo} />
      <Changes
        title={isRestarted ? "Changes by its restart" : "Changes by its last step"}
        changes={sortByRelevance(changes, topic)}
      />
      {sender !== null && (
        <Sent recording={recording} redact={redact} topic={topic} id={sender} event={row.sentEvent!} />
      )}
      {now !== null && (
        <details class="tree" open={changes.length === 0}>
          <summary>Full state</summary>
          <Fields value={now} before={before} redact={redact} />
        </details>
      )}
    </section>
  );
}

/**
 * Returns the process that a row is about. For a violation, that is the first process named in its explanation, or else
 * the last process in its story.
 */
function concernedBy(
  { who, whom, what, sentEvent }: Row,
  { rows, story }: Recording,
  ids: readonly ProcessId[],
): ProcessId | undefined {
  const inStory = [...story].flatMap((i) => [rows[i]!.who, rows[i]!.whom]).reverse();
  // A message concerns its receiver when it arrives, and its sender before.
  const actors = sentEvent === null ? [who, whom] : [whom, who];
  return (
    [...actors, ...what.split(/[^\w-]+/), ...inStory].find((one) => one !== undefined && ids.includes(one)) ?? ids[0]
  );
}

interface LogProperties extends Pick<Properties, "recording" | "row" | "onGoTo"> {
  readonly id: ProcessId;
}

function Log({ recording: { rows }, row, id, onGoTo }: LogProperties) {
  const last: Row[] = [];
  for (let i = countUpTo(rows, row.event, ({ event }) => event) - 1; i >= 0 && last.length < LINES_MAX; i--) {
    const { who, whom, weight } = rows[i]!;
    if (weight >= WEIGHT.detail && (who === id || whom === id)) last.unshift(rows[i]!);
  }
  if (last.length === 0) return null;
  return (
    <>
      <h2>Recent events</h2>
      <ol class="log">
        {last.map((line) => (
          <li key={`${line.event} ${line.what}`}>
            <button type="button" onClick={() => onGoTo(line)}>
              <time>{secondsText(line.atUs)}</time> {line.whom === undefined ? "" : `${line.who} → ${line.whom} `}
              {line.what}
            </button>
          </li>
        ))}
      </ol>
    </>
  );
}

interface SentProperties extends Pick<Properties, "recording" | "redact" | "topic"> {
  readonly id: ProcessId;
  readonly event: number;
}

/** The changes that the sender of a message made in the step that sent it. */
function Sent({ recording, redact, topic, id, event }: SentProperties) {
  const { now, before } = stateAfter(recording, id, event);
  const changes = now === null || before === null ? [] : changesBetween(before, now, redact, CHANGES_MAX);
  const seconds = secondsText(recording.times[event] ?? 0);
  return (
    <Changes title={`Changes in ${id} when it sent this, at ${seconds} s`} changes={sortByRelevance(changes, topic)} />
  );
}

function Changes({ title, changes }: { readonly title: string; readonly changes: readonly StateChange[] }) {
  if (changes.length === 0) return null;
  const lines = changes.map((change) => <ChangeLine key={change.path} {...change} />);
  const more = changes.length - CHANGES_SHOWN;
  return (
    <>
      <h2>{title}</h2>
      <ul class="changes">{lines.slice(0, CHANGES_SHOWN)}</ul>
      {more > 0 && (
        <details>
          <summary>
            … and {more} more{changes.length === CHANGES_MAX && " or even more"}
          </summary>
          <ul class="changes">{lines.slice(CHANGES_SHOWN)}</ul>
        </details>
      )}
    </>
  );
}

function ChangeLine({ path, before, after }: StateChange) {
  return (
    <li>
      {path}: {before !== undefined && <del>{quoteValue(before, 60)}</del>}{" "}
      {after === undefined ? "removed" : <code>{quoteValue(after, 120)}</code>}
    </li>
  );
}

interface FieldsProperties {
  readonly value: unknown;
  readonly before: unknown;
  readonly redact: RedactingReplacer;
}

/** How many fields or items are listed at once. */
const SHOWN_MAX = 200;

function Fields({ value, before, redact }: FieldsProperties) {
  const entries = fieldsOf(value as object);
  const old = new Map(typeof before === "object" && before !== null ? fieldsOf(before) : []);
  return (
    <ul>
      {entries.slice(0, SHOWN_MAX).map(([key, raw]) => (
        <Field key={key} name={key} raw={raw} before={old.get(key)} redact={redact} />
      ))}
      {entries.length > SHOWN_MAX && <li>… {entries.length - SHOWN_MAX} more</li>}
    </ul>
  );
}

interface FieldProperties extends Omit<FieldsProperties, "value"> {
  readonly name: string;
  readonly raw: unknown;
}

function Field({ name, raw, before, redact }: FieldProperties) {
  const [isOpen, setIsOpen] = useState(false);
  const value = redact(name, raw);
  const isNew = raw !== before;
  const fields = typeof value === "object" && value !== null ? fieldsOf(value).length : 0;
  if (fields === 0)
    return (
      <li class={isNew ? "changed" : ""}>
        {name}: <code>{typeof value === "string" ? value : (JSON.stringify(value) ?? String(value))}</code>
      </li>
    );
  return (
    <li class={isNew ? "changed" : ""}>
      <details onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}>
        <summary>
          {name} <small>{fields}</small>
        </summary>
        {isOpen && <Fields value={value} before={before} redact={redact} />}
      </details>
    </li>
  );
}
