import { useEffect, useRef, useState } from "preact/hooks";
import { type Call, lastSiteOf, type Site, stackOf } from "../code/calls.ts";
import type { CodeFinder, StepCode } from "../code/rules.ts";
import { definitionAround, type Location, withComment } from "../code/sources.ts";
import type { LineOrigin } from "../code/steps.ts";
import { secondsText } from "./view.ts";

/** Formats a source location, such as `models/raft/read.ts:85`. */
export function locationText({ path, line }: Location): string {
  return `${path}:${line}`;
}

export function locationOf({ call, line }: Site): Location {
  return { path: call.function.path, line };
}

interface StepProperties {
  readonly finder: CodeFinder;
  readonly first: StepCode;
}

/** Shows the code that a step ran: its rules, and one function at a time, with links to callers and callees. */
export function StepPanel({ finder, first }: StepProperties) {
  const [code, setCode] = useState(first);
  const [site, setSite] = useState(first.site);
  const { step, request, rules } = code;
  const open = (next: StepCode) => {
    setCode(next);
    setSite(next.site);
  };
  const link = (origin: LineOrigin, text: string) => (
    <button type="button" class="link" onClick={() => open(finder.codeOf(origin))}>
      {text}
    </button>
  );
  return (
    <>
      <p class="step">
        <span>
          {step.how.kind === "boot" ? "The start" : "A step"} of <b>{step.process}</b> at {secondsText(step.atUs)} s
        </span>
        {request !== null && link(request, "← it took the request")}
        {step.sender !== null && link(step.sender, `← ${step.sender.step.process} sent its input`)}
        {step.previous !== null && link({ step: step.previous, effect: null }, "← the step before")}
        {code !== first && (
          <button type="button" class="link" onClick={() => open(first)}>
            back to the event
          </button>
        )}
      </p>
      {rules.length > 0 && (
        <ul class="rules" aria-label="The rules that it took">
          {rules.map(({ name, site: noted }) => (
            <li key={name}>
              <button
                type="button"
                disabled={noted === null}
                aria-pressed={noted !== null && noted.call === site?.call && noted.line === site.line}
                onClick={() => setSite(noted)}
              >
                {name}
              </button>
            </li>
          ))}
        </ul>
      )}
      {site === null ? (
        <p class="facts">The page has no source for the code of this step.</p>
      ) : (
        <CallView finder={finder} site={site} onOpen={setSite} />
      )}
    </>
  );
}

interface PropertyProperties {
  readonly finder: CodeFinder;
  /** The statement that reported the violation, or null if it is not known. */
  readonly first: Site | null;
  readonly definition: Location | undefined;
}

/** Shows the code of the violated property. */
export function PropertyPanel({ finder, first, definition }: PropertyProperties) {
  const [site, setSite] = useState(first);
  const lines = finder.linesOf(definition?.path ?? "");
  if (site === null && definition === undefined) return <p class="facts">The page has no source for this property.</p>;
  if (site === null && lines.length === 0)
    return (
      <p class="facts">
        The property is at <code>{locationText(definition!)}</code>. That file may hold a Secret, so the page leaves it
        out.
      </p>
    );
  return (
    <>
      {site !== null && <CallView finder={finder} site={site} onOpen={setSite} />}
      {definition !== undefined && (
        <details open={site === null}>
          <summary>The whole property</summary>
          <Excerpt lines={lines} at={definition} range={definitionAround(lines, definition.line)} />
        </details>
      )}
    </>
  );
}

interface CallProperties {
  readonly finder: CodeFinder;
  readonly site: Site;
  readonly onOpen: (site: Site) => void;
}

function CallView({ finder, site, onOpen }: CallProperties) {
  const { call } = site;
  const { path, line, lastLine, name } = call.function;
  const lines = finder.linesOf(path);
  const callees = stackOf(call).slice(1);
  return (
    <>
      <p class="stack">
        {callees.map(({ caller, fromLine }, i) => (
          <span key={i}>
            <button type="button" class="link" onClick={() => onOpen({ call: caller!, line: fromLine })}>
              {caller!.function.name}
            </button>
            {" › "}
          </span>
        ))}
        <b>{name}</b>
        {call.times > 1 && <small> (all {call.times} calls)</small>}
      </p>
      <Excerpt
        lines={lines}
        call={call}
        onOpen={onOpen}
        at={locationOf(site)}
        range={[withComment(lines, line), lastLine]}
      />
      <p class="facts legend">
        <span>
          <i class="ran" /> ran
        </span>
        <span>faint: did not run</span>
        <span>↳ opens a function that it called</span>
      </p>
    </>
  );
}

interface ExcerptProperties {
  /** All lines of the source file. */
  readonly lines: readonly string[];
  /** The line that is marked. */
  readonly at: Location;
  readonly range: readonly [first: number, last: number];
  readonly call?: Call;
  readonly onOpen?: (site: Site) => void;
}

function Excerpt({ lines, at, range: [first, last], call, onOpen }: ExcerptProperties) {
  const box = useRef<HTMLOListElement>(null);
  useEffect(() => {
    const list = box.current!;
    const marked = list.querySelector<HTMLElement>("[aria-current=true]");
    list.scrollTop = (marked?.offsetTop ?? 0) - list.clientHeight * 0.7;
  }, [at.path, at.line]);
  const shown = lines.slice(first - 1, last);
  const indent = Math.min(...shown.map((text) => text.search(/\S/)).filter((column) => column >= 0));
  return (
    <figure class="excerpt">
      <figcaption>
        <code>{locationText(at)}</code>
      </figcaption>
      <ol ref={box}>
        {shown.map((text, i) => (
          <li key={first + i} class={statusOf(call, first + i, text)} aria-current={first + i === at.line}>
            <span class="number">{first + i}</span>
            <span class="source">
              <code>{highlighted(text.slice(indent))}</code>
              {call?.calls
                .filter(({ fromLine, function: { name } }) => fromLine === first + i && name !== "note")
                .map((callee, n) => (
                  <button type="button" key={n} class="callee" onClick={() => onOpen?.(lastSiteOf(callee))}>
                    ↳ {callee.function.name}
                  </button>
                ))}
            </span>
          </li>
        ))}
      </ol>
    </figure>
  );
}

const COMMENT = /^\s*(\/\/|\/\*|\*)/;

/**
 * Returns how to mark a source line: "ran", "skipped", or "" for no mark. Only the first line of a statement is marked
 * "ran", because the statement may contain functions that did not run.
 */
function statusOf(call: Call | undefined, line: number, text: string): string {
  const start = call?.function.statements.findLast((first) => first <= line);
  if (start === undefined || COMMENT.test(text) || /^\s*(\}( else.*)?$|case |default:)/.test(text)) return "";
  return !call!.lines.has(start) ? "skipped" : start === line ? "ran" : "";
}

const TOKEN =
  /("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`(?:[^`\\]|\\.)*`|\/\/.*|\b(?:break|case|const|continue|default|else|export|for|function|if|let|new|of|return|switch|throw|while)\b)/;

function highlighted(text: string) {
  if (COMMENT.test(text)) return <span class="comment">{text}</span>;
  return text.split(TOKEN).map((part, i) =>
    i % 2 === 0 ? (
      part
    ) : (
      <span key={i} class={part.startsWith("//") ? "comment" : /^\w/.test(part) ? "keyword" : "string"}>
        {part}
      </span>
    ),
  );
}
