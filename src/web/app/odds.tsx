import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { runScenario } from "../../harness/run.ts";
import type { AnySuite } from "../../harness/suite.ts";
import {
  addBranch,
  type Branch,
  isMostlyViolated,
  nextBranch,
  rowBetween,
  steepestRise,
  violationRate,
} from "../branches.ts";
import type { Row } from "../recording.ts";
import type { DisplayedRun } from "./main.tsx";

interface Properties {
  readonly suite: AnySuite;
  readonly shown: DisplayedRun;
  /** The chosen event. */
  readonly event: number;
  /** Runs what was changed last. Returns whether another run is shown from then on. */
  readonly onStart: () => boolean;
  readonly onGoTo: (row: Row) => void;
}

type Work = (known: readonly Branch[]) => void;

const RUNS = 100;
/** Runs for each moment while the page looks for the one that decides. */
const RUNS_A_MOMENT = 10;

/** How likely the violation is, if chance is different from some moment on. Where the odds jump, there is the cause. */
export function ViolationOdds({ suite, shown, event, onStart, onGoTo }: Properties) {
  const [branches, setBranches] = useState<readonly Branch[]>([]);
  const [last, setLast] = useState<number | null>(null);
  const [isBusy, setIsBusy] = useState(false);
  const [isSearch, setIsSearch] = useState(false);
  /** Work for an earlier scenario ends when this changes. */
  const turn = useRef(0);
  const current = useRef(shown);
  current.current = shown;
  /** Work that begins when the run that was changed last is shown. */
  const pending = useRef<Work | null>(null);
  const stop = () => {
    turn.current++;
    setIsBusy(false);
  };
  useLayoutEffect(() => {
    stop();
    setBranches([]);
    setLast(null);
    const work = pending.current;
    pending.current = null;
    work?.([]);
    return stop;
  }, [shown]);

  /** Each run has a turn of its own, so that the page stays alive. */
  const tryAfter = (
    afterEvent: number,
    runs: number,
    known: readonly Branch[],
    then: (all: readonly Branch[]) => void,
  ) => {
    const mine = turn.current;
    setLast(afterEvent);
    setIsBusy(true);
    const next = (made: number, all: readonly Branch[]) => {
      if (turn.current !== mine) return;
      setBranches(all);
      if (made === runs) then(all);
      else
        setTimeout(() => {
          if (turn.current !== mine) return;
          const seed = 1 + (all.find((one) => one.afterEvent === afterEvent)?.runs ?? 0);
          const violated = Number(isViolated(suite, current.current, afterEvent, seed));
          next(made + 1, addBranch(all, { afterEvent, runs: 1, violated }));
        });
    };
    next(0, known);
  };
  const begin = (work: Work) => {
    if (onStart()) pending.current = work;
    else work(branches);
  };
  const search: Work = () => {
    setIsSearch(true);
    const { verdict, events } = current.current.recording.result;
    const end = verdict.kind === "violated" ? verdict.violation.event : events;
    const certain = { afterEvent: end, runs: 1, violated: 1 };
    const goOn = (all: readonly Branch[]) => {
      const next = nextBranch(all);
      if (next === null) setIsBusy(false);
      else tryAfter(next, RUNS_A_MOMENT, all, goOn);
    };
    tryAfter(0, RUNS_A_MOMENT, [certain], goOn);
  };
  const tryOne = (afterEvent: number) => (known: readonly Branch[]) => {
    setIsSearch(false);
    tryAfter(afterEvent, RUNS, known, () => setIsBusy(false));
  };
  const isFailure = shown.recording.result.verdict.kind === "violated";
  const newest = branches.find(({ afterEvent }) => afterEvent === last);
  return (
    <section class="odds" aria-label="Odds">
      <h2>Was it chance?</h2>
      <p>Latencies and timeouts are drawn at random. The page can draw others, from the start or from a moment on.</p>
      <p>
        {isFailure && (
          <button type="button" class="run" disabled={isBusy} onClick={() => begin(search)}>
            Find the moment that decided it
          </button>
        )}
        <button type="button" class="run" disabled={isBusy} onClick={() => begin(tryOne(0))}>
          {RUNS} runs from the start
        </button>
        <button type="button" class="run" disabled={isBusy} onClick={() => begin(tryOne(event))}>
          {RUNS} runs from the chosen event
        </button>
        {isBusy && (
          <button type="button" class="run" onClick={stop}>
            Stop
          </button>
        )}
      </p>
      {branches.length > 0 && <Chart branches={branches} events={shown.recording.result.events} event={event} />}
      {newest !== undefined && (
        <p>
          With other latencies and timeouts{" "}
          {last === 0 ? "from the start" : `after event ${last!.toLocaleString("en")}`}, the rule is violated in{" "}
          {newest.violated} of {newest.runs} runs
        </p>
      )}
      {isSearch && !isBusy && branches.length > 1 && <Finding {...{ branches, shown, onGoTo }} />}
    </section>
  );
}

function isViolated(suite: AnySuite, { scenario }: DisplayedRun, afterEvent: number, seed: number): boolean {
  const { verdict } =
    afterEvent === 0
      ? runScenario(suite, { ...scenario, seed })
      : runScenario(suite, scenario, { variation: { afterEvent, seed } });
  return verdict.kind === "violated";
}

interface FindingProperties extends Pick<Properties, "shown" | "onGoTo"> {
  readonly branches: readonly Branch[];
}

function Finding({ branches, shown: { recording }, onGoTo }: FindingProperties) {
  const jump = steepestRise(branches);
  if (jump === null || isMostlyViolated(branches))
    return (
      <p class="finding">
        Chance does not decide it: with other latencies, most runs fail as well. Look at the faults, the operations and
        the rules that the processes follow.
      </p>
    );
  const [before, after] = jump;
  const row = rowBetween(recording, before.afterEvent, after.afterEvent);
  const percent = (branch: Branch) => `${Math.round(violationRate(branch) * 100)} %`;
  return (
    <p class="finding">
      The odds rise most here: before, {percent(before)} of the runs fail, and after it {percent(after)}.{" "}
      {row === null ? (
        `It is event ${after.afterEvent.toLocaleString("en")}.`
      ) : (
        <button type="button" class="run" onClick={() => onGoTo(row)}>
          <time>{(row.atUs / 1e6).toFixed(3)} s</time> {row.whom === undefined ? row.who : `${row.who} → ${row.whom}`}{" "}
          {row.what}
        </button>
      )}
    </p>
  );
}

const [WIDTH, HEIGHT, EDGE] = [400, 124, 8];
/** Room for the labels of the axes. */
const [LEFT, BELOW] = [44, 34];

interface ChartProperties {
  readonly branches: readonly Branch[];
  readonly events: number;
  readonly event: number;
}

function Chart({ branches, events, event }: ChartProperties) {
  const x = (at: number) => LEFT + (at / Math.max(1, events)) * (WIDTH - LEFT - EDGE);
  const y = (branch: Branch) => HEIGHT - BELOW - violationRate(branch) * (HEIGHT - BELOW - EDGE);
  const words = branches.map((one) => `after event ${one.afterEvent}: ${one.violated} of ${one.runs}`).join("; ");
  return (
    <svg class="chart" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} role="img" aria-label={`Violated runs. ${words}`}>
      <line class="axis" x1={LEFT} x2={WIDTH - EDGE} y1={HEIGHT - BELOW} y2={HEIGHT - BELOW} />
      <line class="axis" x1={LEFT} x2={WIDTH - EDGE} y1={EDGE} y2={EDGE} />
      <text x={LEFT - 6} y={EDGE + 4} text-anchor="end">
        100 %
      </text>
      <text x={LEFT - 6} y={HEIGHT - BELOW + 4} text-anchor="end">
        0 %
      </text>
      <text x={LEFT} y={HEIGHT - BELOW + 14}>
        start
      </text>
      <text x={WIDTH - EDGE} y={HEIGHT - BELOW + 14} text-anchor="end">
        event {events.toLocaleString("en")}
      </text>
      <text x={(LEFT + WIDTH - EDGE) / 2} y={HEIGHT - 4} text-anchor="middle">
        violated runs, by the event after which chance differs
      </text>
      <line class="cursor" x1={x(event)} x2={x(event)} y1={0} y2={HEIGHT - BELOW} />
      <polyline points={branches.map((one) => `${x(one.afterEvent)},${y(one)}`).join(" ")} />
      {branches.map((one) => (
        <circle key={one.afterEvent} cx={x(one.afterEvent)} cy={y(one)} r={4}>
          <title>{`Different after event ${one.afterEvent}: violated in ${one.violated} of ${one.runs} runs`}</title>
        </circle>
      ))}
    </svg>
  );
}
