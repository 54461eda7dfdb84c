import { render } from "preact";
import { useCallback, useEffect, useRef, useState } from "preact/hooks";
import type { PageData } from "../../../runner/web/data.ts";
import type { ConsoleOutput } from "../../cluster/driver/command-runner.ts";
import type { UserAction } from "../experiments.ts";
import type { Incident } from "../incidents.ts";
import type { ClusterSummary, FeedEvent, InitialScenario, PageRequest, PageUpdate } from "../protocol.ts";
import { Controls, clockText } from "./bar.tsx";
import { Console, type Entry } from "./console.tsx";
import { Editor } from "./editor.tsx";
import { Experiments } from "./experiments.tsx";
import { EventFeed } from "./feed.tsx";
import { Nodes } from "./nodes.tsx";
import { Services, Workloads } from "./services.tsx";

/** The part of a Worker that the page uses. */
type Source = Pick<Worker, "onmessage"> & { postMessage(message: InitialScenario | PageRequest): unknown };

/**
 * Renders the page for a cluster that runs in a worker.
 *
 * @param isServed whether other clients also use the cluster, in which case the page does not control its time
 */
export function startPlay(initial: InitialScenario, worker: Source, isServed = false): void {
  worker.postMessage(initial);
  render(<App worker={worker} title={initial.title ?? ""} isServed={isServed} />, document.getElementById("app")!);
}

/** The state of the page between two updates. */
interface State {
  readonly nowMs: number;
  readonly summary: ClusterSummary | null;
  readonly news: readonly FeedEvent[];
  readonly entries: readonly Entry[];
}

const NEWS_MAX = 300;
const ENTRIES_MAX = 200;
/** The most events simulated for one update, so that an update takes no longer than a few animation frames. */
const EVENTS_MAX = 6000;
const SLOWEST_MS = 200;

interface Properties {
  readonly worker: Source;
  readonly title: string;
  readonly isServed: boolean;
}

function App({ worker, title, isServed }: Properties) {
  const [state, setState] = useState<State>({ nowMs: 0, summary: null, news: [], entries: [] });
  const [speed, setSpeed] = useState(10);
  const [isPaused, setPaused] = useState(false);
  const [saved, setSaved] = useState<string | null>(null);
  const [broken, setBroken] = useState<string | null>(null);
  const [completions, setCompletions] = useState<Extract<PageUpdate, { kind: "completions" }> | null>(null);
  const ids = useRef(0);
  const isWaiting = useRef(true);
  const hasUnsavedActions = useRef(false);

  useEffect(() => {
    worker.onmessage = ({ data }: MessageEvent<PageUpdate>) => {
      switch (data.kind) {
        case "state":
          isWaiting.current = false;
          setState((before) => after(before, data));
          return;
        case "completions":
          setCompletions(data);
          return;
        case "saved":
          hasUnsavedActions.current = false;
          download(data.text, "scenario.yaml");
          setSaved(savedText(data));
          return;
        case "review":
          open(pageOf(data.data));
          return;
        case "broken":
          setBroken(data.message);
      }
    };
  }, [worker]);
  const send = useCallback((request: PageRequest) => worker.postMessage(request), [worker]);
  // The cluster of the playground exists only in this page, so the browser asks before it discards the user's actions.
  useEffect(() => {
    const warn = (event: Event) => hasUnsavedActions.current && !isServed && event.preventDefault();
    addEventListener("beforeunload", warn);
    return () => removeEventListener("beforeunload", warn);
  }, [isServed]);

  useClock(isPaused || broken !== null ? 0 : speed, isWaiting, send);
  const pace = usePace(state.nowMs);

  const act = (request: PageRequest) => {
    hasUnsavedActions.current = true;
    send(request);
  };
  const type = (text: string) => {
    const id = ++ids.current;
    setState((before) => ({
      ...before,
      entries: [...before.entries.slice(-ENTRIES_MAX), { id, line: text, output: [], isOver: false, isEndless: false }],
    }));
    act({ kind: "line", id, text });
  };
  const toggle = (incident: Incident) => act({ kind: "toggle", incident });
  const runAt = (next: number) => {
    setSpeed(next);
    setPaused(false);
  };
  const save = () => {
    setSaved("The cluster goes through all of it again …");
    send({ kind: "save" });
  };
  const tryOut = (actions: readonly UserAction[], next: number) => {
    for (const action of actions)
      if ("line" in action) type(action.line);
      else toggle(action.incident);
    runAt(next);
  };
  const { summary } = state;
  return (
    <main class="play">
      <header>
        <h1>{title}</h1>
        <time class="clock" title="Time in the cluster">
          {clockText(state.nowMs)}
        </time>
        {!isServed && (
          <Controls
            speed={speed}
            isPaused={isPaused}
            pace={pace}
            saved={saved}
            onSpeed={runAt}
            onPause={() => setPaused(!isPaused)}
            onReview={() => send({ kind: "review" })}
            onSave={save}
          />
        )}
      </header>
      {broken !== null && (
        <pre class="broken" role="alert">
          {broken}
        </pre>
      )}
      <section class="cluster" aria-label="Cluster">
        {summary === null ? (
          <p class="facts">The cluster starts …</p>
        ) : (
          <Nodes summary={summary} onToggle={toggle} onType={type} />
        )}
      </section>
      <section class="load" aria-label="Services and workload resources">
        {summary !== null && <Experiments summary={summary} onTry={tryOut} />}
        {summary !== null && <Services services={summary.services} nowMs={state.nowMs} />}
        {summary !== null && <Workloads workloads={summary.workloads} onType={type} />}
        <Editor
          onApply={(text) => {
            send({ kind: "edit", text });
            type("apply -f editor.yaml");
          }}
        />
      </section>
      <Console
        entries={state.entries}
        workloads={summary?.workloads ?? []}
        completions={completions}
        onType={type}
        onStop={(id) => send({ kind: "stop", id })}
        onComplete={(text) => send({ kind: "complete", text })}
      />
      <EventFeed news={state.news} />
    </main>
  );
}

function after(before: State, { nowMs, sight, news, printed }: Extract<PageUpdate, { kind: "state" }>): State {
  return {
    nowMs,
    summary: sight ?? before.summary,
    news: news.length === 0 ? before.news : [...before.news, ...news].slice(-NEWS_MAX),
    entries: printed.length === 0 ? before.entries : before.entries.map((entry) => withOutput(entry, printed)),
  };
}

function withOutput(entry: Entry, printed: readonly ConsoleOutput[]): Entry {
  const own = printed.filter(({ id }) => id === entry.id);
  if (own.length === 0) return entry;
  return {
    ...entry,
    output: [...entry.output, ...own.filter(({ text }) => text !== "")],
    isEndless: entry.isEndless || own.some(({ isEndless }) => isEndless),
    isOver: entry.isOver || own.some(({ hasEnded }) => hasEnded),
  };
}

function savedText({ outcome, isSame }: Extract<PageUpdate, { kind: "saved" }>): string {
  if (!isSame) return "scenario.yaml was saved, but its run differs from what you saw. Please report this.";
  return `Saved as scenario.yaml: npx seatrial replay scenario.yaml goes through the same events, and ${outcome}.`;
}

function download(text: string, name: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/yaml" }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}

/**
 * Returns the HTML of a copy of this page with `data` embedded, which shows the run so far. The same script works,
 * because it displays whatever data the page has.
 */
function pageOf(data: PageData): string {
  const [policy, viewport] = ["meta[http-equiv]", "meta[name=viewport]"].map(
    (one) => document.querySelector(one)!.outerHTML,
  );
  const [style, , script] = ["style", "#data", "#data + script"].map((one) => document.querySelector(one)!.textContent);
  const content = JSON.stringify(data).replace(/</g, "\\u003c");
  const parts = [
    `<!doctype html><html lang="en"><meta charset="utf-8">${policy}${viewport}<title>seatrial</title>`,
    `<style>${style}</style><div id="app"></div>`,
    `<script type="application/json" id="data">${content}</script><script>${script}</script></html>`,
  ];
  return URL.createObjectURL(new Blob(parts, { type: "text/html" }));
}

/**
 * A hook that advances the cluster's time on each animation frame, provided that the cluster has finished the previous
 * advance.
 */
function useClock(speed: number, isWaiting: { current: boolean }, send: (request: PageRequest) => void): void {
  useEffect(() => {
    if (speed === 0) return;
    let last = performance.now();
    let frame = 0;
    const tick = () => {
      frame = requestAnimationFrame(tick);
      if (isWaiting.current) return;
      const now = performance.now();
      const ms = Math.min(now - last, SLOWEST_MS) * speed;
      last = now;
      isWaiting.current = true;
      send({ kind: "advance", ms, eventsMax: EVENTS_MAX });
    };
    frame = requestAnimationFrame(tick);
    return () => cancelAnimationFrame(frame);
  }, [speed, isWaiting, send]);
}

/** Measures twice a second how much faster than real time the cluster runs. */
function usePace(nowMs: number): number {
  const [pace, setPace] = useState(0);
  const latest = useRef(nowMs);
  latest.current = nowMs;
  useEffect(() => {
    let before = latest.current;
    let at = performance.now();
    const timer = setInterval(() => {
      const now = performance.now();
      setPace((latest.current - before) / (now - at));
      before = latest.current;
      at = now;
    }, 500);
    return () => clearInterval(timer);
  }, []);
  return pace;
}
