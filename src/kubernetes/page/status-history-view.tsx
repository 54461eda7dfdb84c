import { useState } from "preact/hooks";
import { pluralize } from "../../engine/narration/numbers.ts";
import { countUpTo } from "../../engine/simulator/collections.ts";
import type { StatusHistory, StatusSeries } from "../cluster/driver/status-history.ts";

interface Properties {
  readonly history: StatusHistory;
  readonly atSeconds: number;
  readonly onMove: (seconds: number) => void;
}

const GROUPS = { service: "Services", node: "Nodes", pod: "Pods" } as const;
/** The number of pods shown at first. More are shown on request. */
const PODS_MAX = 25;

/**
 * Shows the status of services, nodes and pods over time. Each has a bar, and a text with its status at the selected
 * moment.
 */
export function StatusHistoryView({ history, atSeconds, onMove }: Properties) {
  const [showsAll, setShowsAll] = useState(false);
  const [first] = history.tracks.map(({ changes }) => changes[0]!.atSeconds).sort((a, b) => a - b);
  const fromSeconds = Math.min(0, first ?? 0);
  const span = { fromSeconds, untilSeconds: history.untilSeconds };
  return (
    <div class="status-history">
      <div class="track">
        <span />
        <input
          type="range"
          aria-label="The selected time, in seconds"
          min={fromSeconds}
          max={history.untilSeconds}
          step="any"
          value={atSeconds}
          onInput={({ currentTarget }) => onMove(Number(currentTarget.value))}
        />
        <span class="now">at {atSeconds.toFixed(1)} s</span>
      </div>
      {(Object.keys(GROUPS) as (keyof typeof GROUPS)[]).map((kind) => {
        const all = history.tracks
          .filter((track) => track.kind === kind)
          .sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
        const tracks = showsAll ? all : all.slice(0, PODS_MAX);
        if (all.length === 0) return null;
        return (
          <section key={kind} aria-label={GROUPS[kind]}>
            <h3>{GROUPS[kind]}</h3>
            {tracks.map((track) => (
              <Bar key={track.name} track={track} atSeconds={atSeconds} onMove={onMove} {...span} />
            ))}
            {all.length > tracks.length && (
              <button type="button" class="more" onClick={() => setShowsAll(true)}>
                {all.length - tracks.length} more
              </button>
            )}
          </section>
        );
      })}
      {history.tracks.length > 0 && <Axis {...span} />}
      <p class="facts legend">
        {Object.entries(TONES)
          .filter(([tone]) => history.tracks.some(({ changes }) => changes.some((change) => change.tone === tone)))
          .map(([tone, text]) => (
            <span key={tone}>
              <i class={tone} /> {text}
            </span>
          ))}
      </p>
      {history.unchanged > 0 && (
        <p class="facts">
          {pluralize(history.unchanged, "other service, node or pod", "other services, nodes and pods")} did not change.
        </p>
      )}
    </div>
  );
}

const TONES = { good: "healthy", part: "degraded or starting", bad: "down or stuck", leaving: "terminating" } as const;

const TICKS_MAX = 6;

/** The time axis below the bars, with ticks at round numbers. */
function Axis({ fromSeconds, untilSeconds }: Pick<BarProperties, "fromSeconds" | "untilSeconds">) {
  const length = Math.max(0.001, untilSeconds - fromSeconds);
  const power = 10 ** Math.floor(Math.log10(length / TICKS_MAX));
  const step = [1, 2, 5, 10].map((factor) => factor * power).find((one) => length / one <= TICKS_MAX)!;
  const first = Math.ceil(fromSeconds / step);
  const ticks = Array.from({ length: Math.floor(untilSeconds / step) - first + 1 }, (_, i) => (first + i) * step);
  return (
    <div class="track">
      <span />
      <div class="ticks">
        {ticks.map((seconds) => (
          <span key={seconds} class="tick" style={{ left: `${((seconds - fromSeconds) / length) * 100}%` }}>
            {Number(seconds.toPrecision(6))} s
          </span>
        ))}
      </div>
    </div>
  );
}

const WIDTH = 1000;

interface BarProperties extends Omit<Properties, "history"> {
  readonly track: StatusSeries;
  readonly fromSeconds: number;
  readonly untilSeconds: number;
}

function Bar({ track: { name, changes }, atSeconds, fromSeconds, untilSeconds, onMove }: BarProperties) {
  const length = Math.max(0.001, untilSeconds - fromSeconds);
  const x = (seconds: number) => ((seconds - fromSeconds) / length) * WIDTH;
  const now = changes[countUpTo(changes, atSeconds, (change) => change.atSeconds) - 1];
  const onClick = ({ currentTarget, offsetX }: MouseEvent & { readonly currentTarget: SVGSVGElement }) =>
    onMove(fromSeconds + (offsetX / currentTarget.getBoundingClientRect().width) * length);
  const words = changes.map((change) => `${change.atSeconds.toFixed(1)} s ${change.text}`).join(", ");
  return (
    <div class="track">
      <span class="name" title={name}>
        {name.replace(/^default\//, "")}
      </span>
      {/* biome-ignore lint/a11y/useKeyWithClickEvents: the slider does the same for the keyboard */}
      <svg viewBox={`0 0 ${WIDTH} 10`} preserveAspectRatio="none" role="img" aria-label={words} onClick={onClick}>
        {changes.map(({ atSeconds: from, tone, text }, i) => {
          if (tone === "gone") return null;
          const until = changes[i + 1]?.atSeconds ?? untilSeconds;
          return (
            <rect key={from} class={tone} x={x(from)} y={0} width={Math.max(0, x(until) - x(from))} height={10}>
              <title>{`from ${from.toFixed(1)} s: ${text}`}</title>
            </rect>
          );
        })}
        <line class="cursor" x1={x(atSeconds)} x2={x(atSeconds)} y1={-2} y2={12} />
      </svg>
      <span class={`now ${now?.tone ?? "gone"}`}>{now?.text ?? "not created yet"}</span>
    </div>
  );
}
