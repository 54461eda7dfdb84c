import { render } from "preact";
import { useEffect, useLayoutEffect, useMemo, useState } from "preact/hooks";
import type { Micros } from "../../../../models/kernel/index.ts";
import type { Scenario } from "../../../engine/harness/suite/scenario.ts";
import { renderPath, validate } from "../../../engine/harness/suite/schema.ts";
import { findContradiction } from "../../../engine/harness/suite/script-errors.ts";
import type { AnySuite } from "../../../engine/harness/suite/suite.ts";
import type { Probes } from "../code/calls.ts";
import { CodeFinder } from "../code/rules.ts";
import { type Sources, unpackSources } from "../code/sources.ts";
import type { PageData } from "../data.ts";
import { type Filter, matchingRowIndexes, NO_FILTER, searchTermsOf } from "../filter.ts";
import { fragmentOf, parseFragment } from "../link.ts";
import {
  type DisplayedRun,
  isViolationRow,
  type Recording,
  type Row,
  recordInSlices,
  recordRun,
  unpackRecording,
} from "../recording.ts";
import { Diagram } from "./diagram.tsx";
import type { PageExtension } from "./extension.ts";
import { Overview, type TimeWindow, windowAround } from "./overview.tsx";
import { SidePanel } from "./side-panel.tsx";
import { EarlyStory, Summary } from "./summary.tsx";
import { Toolbar } from "./toolbar.tsx";
import { countRowsUntil, DETAILS, type Detail, type View, visibleRowsOf } from "./view.ts";

/**
 * Shows a run of the scenario, and lets people change it.
 *
 * @param suites empty: the run needs more than a browser, and the page has its recording
 * @param extensions the tabs that the suite adds
 * @param probes null: the script has none, and the page cannot show the code behind an event
 */
export function startRunPage(
  suites: readonly AnySuite[],
  data: PageData,
  extensions: readonly PageExtension[],
  probes: Probes | null = null,
): void {
  const root = document.getElementById("app")!;
  const suite = suiteIn(suites, data);
  const run = suite === null ? null : recordInSlices(suite, data.scenario, probes);
  const wait = (doneUs: Micros) =>
    render(
      <main class="waiting">
        <Summary data={data} scenario={data.scenario} recording={null} doneUs={doneUs} />
        <EarlyStory data={data} />
      </main>,
      root,
    );
  const resume = () => {
    try {
      const slice = run?.next() ?? { done: true as const, value: unpackRecording(data.recorded!) };
      if (slice.done === true) {
        render(<App suite={suite} data={data} extensions={extensions} probes={probes} first={slice.value} />, root);
        return;
      }
      wait(slice.value);
      setTimeout(resume);
    } catch (error) {
      render(<p class="violated">The run ended with an internal error: {String(error)}</p>, root);
    }
  };
  wait(0);
  // Paint once before the run, which may take a while.
  afterNextPaint(resume);
}

/** Calls `work` after the next paint. A hidden tab gets no animation frames, so there it uses only a timeout. */
function afterNextPaint(work: () => void): void {
  if (document.hidden) setTimeout(work);
  else requestAnimationFrame(() => setTimeout(work));
}

function suiteIn(suites: readonly AnySuite[], { suite: wanted, properties }: PageData): AnySuite | null {
  const suite = suites.find(({ name }) => name === wanted);
  if (suite === undefined) return null;
  return { ...suite, properties: suite.properties.filter(({ id }) => properties?.includes(id) ?? true) };
}

/** Returns the index of the row to select initially: the last decision before a stall, the violation, or the last row. */
function initialPlace({ rows, lastDecision }: Recording): number {
  const verdict = lastDecision ?? rows.findIndex(isViolationRow);
  return verdict < 0 ? rows.length - 1 : verdict;
}

/** The number of events by which each key moves the selection. */
const STEPS: Readonly<Record<string, number>> = {
  ArrowDown: 1,
  ArrowRight: 1,
  ArrowUp: -1,
  ArrowLeft: -1,
  PageDown: 20,
  PageUp: -20,
  Home: Number.NEGATIVE_INFINITY,
  End: Number.POSITIVE_INFINITY,
};

/** The delay before the page updates its URL, because browsers limit how often a page may change it. */
const ADDRESS_DELAY_MS = 150;

interface AppProperties {
  readonly suite: AnySuite | null;
  readonly data: PageData;
  readonly extensions: readonly PageExtension[];
  readonly probes: Probes | null;
  readonly first: Recording;
}

function App({ suite, data, extensions, probes, first }: AppProperties) {
  const original: DisplayedRun = useMemo(() => ({ scenario: data.scenario, recording: first }), [data, first]);
  const [changed, setChanged] = useState<DisplayedRun | null>(null);
  const [showsChanged, setShowsChanged] = useState(false);
  const shown = showsChanged && changed !== null ? changed : original;
  const { recording } = shown;
  const initial = useMemo(() => viewStateOf(location.hash, first), [first]);
  const [wanted, setDetail] = useState(initial.detail);
  const [filter, setFilter] = useState(initial.filter);
  const [tab, setTab] = useState(initial.tab);
  // The selection stays when fewer or more events are shown.
  const [place, setPlace] = useState(initial.place);
  const views = useMemo(() => viewsOf(recording, filter), [recording, filter]);
  // A search that finds nothing at one level of detail goes on at the next.
  const detail = DETAILS.slice(DETAILS.indexOf(wanted)).find((one) => views.get(one)?.rows.length) ?? "all";
  const view = views.get(detail)!;
  const at = view.indexOf(place);
  const chosen = view.places[at] ?? place;
  const atUs = recording.rows[chosen]?.atUs ?? 0;
  const [span, setSpan] = useState<TimeWindow | null>(null);
  const finder = useFinder(suite, data, probes, shown.scenario);

  const stepBy = (lines: number) =>
    setPlace((now) => view.places[Math.max(0, Math.min(view.rows.length - 1, view.indexOf(now) + lines))] ?? now);
  // Keys must work as soon as the events show.
  useLayoutEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const { target } = event;
      const isRange = target instanceof HTMLInputElement && target.type === "range";
      if (!isRange && target instanceof Element && target.matches("input, select, textarea")) return;
      const step = STEPS[event.key];
      if (step === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      stepBy(step);
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, [view]);

  // An address cannot tell how a run was changed.
  const show = detail === "story" ? "" : detail;
  const link = shown === original ? fragmentOf({ place: chosen, show, tab, filter }, first.rows) : null;
  useEffect(() => {
    const timer = setTimeout(
      () => history.replaceState(null, "", new URL(link ?? "#", location.href)),
      ADDRESS_DELAY_MS,
    );
    return () => clearTimeout(timer);
  }, [link]);
  useEffect(() => {
    const follow = ({ newURL }: HashChangeEvent) => {
      const next = viewStateOf(new URL(newURL).hash, first);
      setShowsChanged(false);
      setDetail(next.detail);
      setFilter(next.filter);
      setTab(next.tab);
      setPlace(next.place);
    };
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, [first]);

  const moveTo = (us: Micros) => setPlace(view.places[Math.max(0, countRowsUntil(view.rows, us) - 1)] ?? 0);
  const goTo = (target: Row) => {
    const isOfChanged = changed?.recording.rows.includes(target) ?? false;
    const of = isOfChanged ? changed!.recording : first;
    const next = reveal(of, of.rows.indexOf(target), detail, filter);
    setShowsChanged(isOfChanged);
    setDetail(next.detail);
    setFilter(next.filter);
    setPlace(next.place);
  };
  const run = (scenario: Scenario): string | null => {
    const errors = validationErrorsOf(suite!, scenario);
    if (errors !== null) return errors;
    try {
      const recording = recordRun(suite!, scenario, probes);
      setChanged({ scenario, recording });
      setShowsChanged(true);
      setPlace(initialPlace(recording));
      return null;
    } catch (error) {
      return `The run ended with an internal error: ${error}`;
    }
  };
  const toggle = () => {
    setShowsChanged(!showsChanged);
    const other = showsChanged ? original.recording : changed!.recording;
    setPlace(Math.max(0, countRowsUntil(other.rows, atUs) - 1));
  };

  return (
    <main>
      <Summary data={data} scenario={shown.scenario} recording={recording} doneUs={0} />
      <Overview
        recording={recording}
        atUs={atUs}
        span={windowAround(span, atUs, recording)}
        onSpan={setSpan}
        onMove={moveTo}
      />
      <Toolbar
        recording={recording}
        views={views}
        detail={detail}
        filter={filter}
        onDetail={setDetail}
        onFilter={setFilter}
        onStep={stepBy}
      >
        {changed !== null && (
          <button type="button" class="which" onClick={toggle}>
            {showsChanged ? "This is your changed run: show the original" : "Show the changed run"}
          </button>
        )}
      </Toolbar>
      <Diagram
        view={view}
        recording={recording}
        at={at}
        isStory={detail === "story"}
        terms={searchTermsOf(filter.query)}
        onSelect={(index) => setPlace(view.places[index]!)}
      />
      <SidePanel
        suite={suite}
        data={data}
        extensions={extensions}
        original={original}
        changed={changed}
        recording={recording}
        finder={finder}
        tab={tab}
        link={link}
        place={chosen}
        onTab={setTab}
        onGoTo={goTo}
        onMove={moveTo}
        onRun={run}
      />
    </main>
  );
}

/**
 * A hook that returns the object which finds the source code behind a run's events (`CodeFinder`). Returns null until
 * the sources that are embedded in the page have been unpacked.
 */
function useFinder(suite: AnySuite | null, data: PageData, probes: Probes | null, scenario: Scenario) {
  const [sources, setSources] = useState<Sources | null>(null);
  useEffect(() => {
    if (data.sources !== undefined) void unpackSources(data.sources).then(setSources);
  }, [data]);
  return useMemo(
    () => (sources === null ? null : new CodeFinder(sources, probes, suite?.system(scenario).processes ?? [])),
    [sources, suite, probes, scenario],
  );
}

/** The lines that pass a filter, at each level of detail that the run has. */
function viewsOf(recording: Recording, filter: Filter): ReadonlyMap<Detail, View> {
  const places = matchingRowIndexes(recording, filter);
  const levels = DETAILS.filter((one) => one !== "story" || recording.story.size > 0);
  return new Map(levels.map((one) => [one, visibleRowsOf(recording, one, places)]));
}

/**
 * Returns a level of detail and a filter that show the row at `place`, changing the current ones as little as possible.
 */
function reveal(recording: Recording, place: number, detail: Detail, filter: Filter) {
  const shows = (one: Detail) => place >= 0 && visibleRowsOf(recording, one, [place]).rows.length > 0;
  return {
    place,
    detail: DETAILS.slice(DETAILS.indexOf(detail)).find(shows) ?? "all",
    filter: matchingRowIndexes(recording, filter).includes(place) ? filter : NO_FILTER,
  };
}

/** Returns the view state that the fragment of a URL describes: the selected row, level of detail, filter and tab. */
function viewStateOf(fragment: string, recording: Recording) {
  const { place, show, tab, filter } = parseFragment(fragment, recording.rows);
  const detail: Detail = show === "changes" || show === "all" ? show : "story";
  if (place === null || recording.rows.length === 0) return { place: initialPlace(recording), detail, filter, tab };
  return { ...reveal(recording, place, detail, filter), tab };
}

/** The validation errors of an edited scenario; null if it is valid. */
function validationErrorsOf(suite: AnySuite, scenario: Scenario): string | null {
  const checked = validate(suite.schema, scenario);
  const errors = checked.kind === "flawed" ? checked.errors : [findContradiction(suite, scenario)];
  const lines = errors.flatMap((error) => (error === null ? [] : [`${renderPath(error.path)}: ${error.message}`]));
  return lines.length === 0 ? null : lines.join("\n");
}
