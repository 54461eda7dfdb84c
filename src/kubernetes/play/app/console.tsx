import { useEffect, useRef, useState } from "preact/hooks";
import type { ConsoleOutput } from "../../cluster/driver/command-runner.ts";
import type { WorkloadSummary } from "../../cluster/driver/health.ts";
import { useAutoScroll } from "./feed.tsx";

/** A command line that was typed into the console, with its output so far. */
export interface Entry {
  readonly id: number;
  readonly line: string;
  readonly output: readonly ConsoleOutput[];
  readonly isOver: boolean;
  /** Whether the command keeps running until it is stopped. */
  readonly isEndless: boolean;
}

interface Properties {
  readonly entries: readonly Entry[];
  readonly workloads: readonly WorkloadSummary[];
  /**
   * The most recent completion suggestions (`words`), with the command line (`text`) for which they were requested.
   * Null if there are none.
   */
  readonly completions: { readonly text: string; readonly words: readonly string[] } | null;
  readonly onType: (line: string) => void;
  readonly onStop: (id: number) => void;
  readonly onComplete: (text: string) => void;
}

/** Returns the example commands that the console suggests at first. */
function suggestionsFor([first]: readonly WorkloadSummary[]): readonly string[] {
  if (first === undefined) return ["get pods -o wide", "get nodes", "help"];
  const where = first.namespace === "default" ? "" : ` -n ${first.namespace}`;
  const kind = first.kind === "Deployment" ? "deploy" : first.kind.toLowerCase();
  return [`get pods -o wide${where}`, "get nodes", `describe ${kind} ${first.name}${where}`, "help"];
}

/** A command line for kubectl, with history and completion. */
export function Console({ entries, workloads, completions, onType, onStop, onComplete }: Properties) {
  const [text, setText] = useState("");
  /** How many entries back in the command history the current line is. 0 means a new line. */
  const [back, setBack] = useState(0);
  const [offered, setOffered] = useState<readonly string[]>([]);
  const output = useRef<HTMLDivElement>(null);
  const input = useRef<HTMLInputElement>(null);
  useAutoScroll(output, entries);

  useEffect(() => {
    if (completions === null || completions.text !== input.current?.value) return;
    const { words } = completions;
    const start = completions.text.replace(/\S*$/, "");
    const shared = sharedStart(words);
    if (words.length === 1) setText(`${start}${words[0]}${/[=/]$/.test(words[0]!) ? "" : " "}`);
    else if (shared !== "") setText(`${start}${shared}`);
    setOffered(words.length > 1 ? words : []);
  }, [completions]);

  const run = (line: string) => {
    onType(line);
    setText("");
    setBack(0);
    setOffered([]);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === "Tab" && text !== "") {
      event.preventDefault();
      onComplete(text);
    } else if (event.key === "ArrowUp" || event.key === "ArrowDown") {
      event.preventDefault();
      const lines = entries.map(({ line }) => line);
      const next = Math.max(0, Math.min(lines.length, back + (event.key === "ArrowUp" ? 1 : -1)));
      setBack(next);
      setText(next === 0 ? "" : lines.at(-next)!);
    } else if (event.ctrlKey && event.key === "c" && getSelection()?.isCollapsed !== false) {
      const last = entries.findLast(({ isOver, isEndless }) => isEndless && !isOver);
      if (last !== undefined) onStop(last.id);
      setText("");
    } else if (event.key === "Escape") setOffered([]);
  };
  return (
    <section class="console" aria-label="Console">
      <div class="output" ref={output} role="log">
        {entries.length === 0 && (
          <p>
            The console of kubectl. Try{" "}
            {suggestionsFor(workloads).map((line) => (
              <button type="button" key={line} onClick={() => run(line)}>
                {line}
              </button>
            ))}
          </p>
        )}
        {entries.map(({ id, line, output: printed, isOver, isEndless }) => (
          <div key={id}>
            <div class="typed mono">
              $ kubectl {line.replace(/^(kubectl|k)\s+/, "")}{" "}
              {!isOver && isEndless && (
                <button type="button" onClick={() => onStop(id)}>
                  Stop
                </button>
              )}
              {!isOver && !isEndless && <small>…</small>}
            </div>
            {printed.map((one, i) => (
              <pre key={i} class={one.isError ? "bad" : ""}>
                {one.text}
              </pre>
            ))}
          </div>
        ))}
      </div>
      {offered.length > 0 && <p class="offered mono">{offered.slice(0, 60).join("  ")}</p>}
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (text.trim() !== "") run(text.trim());
        }}
      >
        <label for="line" class="mono">
          $ kubectl
        </label>
        <input
          id="line"
          ref={input}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
          onKeyDown={onKeyDown}
          placeholder="get pods -o wide"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
        />
      </form>
    </section>
  );
}

/** The common prefix of all words. */
function sharedStart(words: readonly string[]): string {
  const [first = ""] = words;
  let length = first.length;
  for (const word of words) while (!word.startsWith(first.slice(0, length))) length--;
  return first.slice(0, length);
}
