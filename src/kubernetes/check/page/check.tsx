import { render } from "preact";
import { useState } from "preact/hooks";
import { footnotesOf, rowTitle, serviceCell, workloadCell } from "../cells.ts";
import { blockedIn } from "../expectations.ts";
import { scopeInWords, toneOfVerdict, unmetAsYaml, unmetHeading, verdictInWords } from "../report/wording.ts";
import type { CheckData, DoubtedService, IncidentResult, WorkloadFigures } from "../result.ts";
import { type WorstFigures, worstFiguresOf } from "../worst.ts";
import { type Cell, type Figures, firstCell } from "./first-cell.ts";
import { FixView } from "./fix.tsx";
import { IncidentView } from "./incident.tsx";
import { RisksView } from "./risks.tsx";

/** Renders the page of `check`, which shows how incidents affect the user's manifests. */
export function startCheck(data: CheckData): void {
  render(<Check data={data} />, document.getElementById("app")!);
}

/** A table row for one service or workload. */
type Line = WorstFigures<Figures>;

function Check({ data: { paths, result, summaries } }: { readonly data: CheckData }) {
  const { incidents, fix, doubtedServices = [] } = result;
  const repeated = fix?.incidents ?? [];
  const fixed = [...worstFiguresOf(repeated, "services"), ...worstFiguresOf(repeated, "workloads")];
  const names = [...new Set(incidents.map(({ incident }) => incident))];
  const services = worstFiguresOf(incidents, "services");
  const workloads = worstFiguresOf(incidents, "workloads");
  const [cell, setCell] = useState(() => firstCell([...services, ...workloads].flatMap(cellsOf), result));
  const shared = { names, summaries, cell, fixed, onChoose: setCell };
  const blocked = incidents.flatMap((one) => blockedIn(one).map(({ by }) => `${one.incident} ${by}`));
  const tone = { good: "holds", doubtful: "doubtful", bad: "violated" }[toneOfVerdict(result)];
  return (
    <main class="check">
      <header>
        <p class="title">seatrial check {paths.join(" ")}</p>
        <h1 class={tone}>{verdictInWords(result)}</h1>
        <p>{scopeInWords(result)}</p>
      </header>
      {unmetAsYaml(result) !== "" && (
        <section>
          <p>{unmetHeading(result)}</p>
          <pre>{unmetAsYaml(result)}</pre>
        </section>
      )}
      <RisksView result={result} />
      {fix !== undefined && <FixView fix={fix} />}
      {incidents.length > 0 && (
        <p>
          The manifests ran in a simulated cluster with Kubernetes' default timings, and each of these incidents was
          injected. Choose a cell to see what happened.
        </p>
      )}
      <div class="table">
        <table>
          <Rows {...shared} title="Downtime (s)" lines={services} doubted={doubtedServices} />
          <Rows {...shared} title="Time with too few pods (s)" lines={workloads} blocked={blocked} />
        </table>
      </div>
      {footnotesOf(doubtedServices).map((text) => (
        <p key={text}>{text}</p>
      ))}
      <p class="facts legend">
        {Object.entries(TONES).map(([tone, text]) => (
          <span key={tone}>
            <i class={`cell ${tone}`} /> {text}
          </span>
        ))}
        <span>20 (50 %): for 20 s, half of the requests fail</span>
      </p>
      {cell !== null && (
        <IncidentView
          key={`${cell.subject} ${cell.incident} ${cell.isFixed}`}
          subject={cell.subject}
          isFixed={cell.isFixed}
          summary={summaries[cell.incident] ?? ""}
          results={worstFirst(cell.isFixed ? fix!.incidents : incidents, cell)}
        />
      )}
    </main>
  );
}

function cellsOf({ name: subject, byIncident }: Line): readonly Cell[] {
  return [...byIncident].map(([incident, figures]) => ({ subject, incident, figures, isFixed: false }));
}

/** Returns the runs of the cell's incident, with the run that produced the cell's figures first. */
function worstFirst(incidents: readonly IncidentResult[], { incident, figures }: Cell): readonly IncidentResult[] {
  const has = (one: IncidentResult) => [...one.services, ...one.workloads].includes(figures as WorkloadFigures);
  const runs = incidents.filter((one) => one.incident === incident);
  return [...runs.filter(has), ...runs.filter((one) => !has(one))];
}

const LONG_SECONDS = 60;

const TONES = {
  good: "no downtime",
  part: "less than a minute, or some requests",
  bad: "a minute or more, or no recovery",
} as const;

function toneOf(figures: Figures): string {
  const seconds = "outageSeconds" in figures ? figures.outageSeconds : figures.belowWantedSeconds;
  if (seconds >= LONG_SECONDS || (seconds > 0 && figures.recoveredAfterSeconds === null)) return "bad";
  return seconds > 0 || ("failedShare" in figures && figures.failedShare > 0) ? "part" : "good";
}

function textOf(figures: Figures | undefined): string {
  if (figures === undefined) return "";
  return "outageSeconds" in figures ? serviceCell(figures) : workloadCell(figures);
}

interface RowsProperties {
  readonly title: string;
  readonly names: readonly string[];
  readonly summaries: CheckData["summaries"];
  readonly lines: readonly Line[];
  /** The table rows with the fix applied, as far as the fix was tried. */
  readonly fixed: readonly Line[];
  /**
   * The blocked operations, each as incident and object, such as `rollout Deployment shop/web`. Such a workload has all
   * its pods, but only of the old version.
   */
  readonly blocked?: readonly string[];
  readonly doubted?: readonly DoubtedService[];
  readonly cell: Cell | null;
  readonly onChoose: (cell: Cell) => void;
}

function Rows({ title, names, summaries, lines, fixed, blocked = [], doubted = [], cell, onChoose }: RowsProperties) {
  if (lines.length === 0) return null;
  const all = lines.flatMap((line) => {
    const after = fixed.find(({ name }) => name === line.name);
    const differs = [...(after?.byIncident ?? [])].some(
      ([name, figures]) => textOf(figures) !== textOf(line.byIncident.get(name)),
    );
    return [{ ...line, isFixed: false }, ...(differs ? [{ ...after!, isFixed: true }] : [])];
  });
  return (
    <tbody>
      <tr>
        <th scope="col">{title}</th>
        {names.map((name) => (
          <th key={name} scope="col" title={summaries[name]}>
            {name}
          </th>
        ))}
      </tr>
      {all.map(({ name: subject, byIncident, isFixed }) => (
        <tr key={`${subject} ${isFixed}`} class={isFixed ? "fixed" : ""}>
          <th scope="row">{isFixed ? "↳ with the fix" : rowTitle(subject, doubted)}</th>
          {names.map((incident) => {
            const figures = byIncident.get(incident);
            if (figures === undefined) return <td key={incident} />;
            const isBlocked = !isFixed && blocked.includes(`${incident} ${subject}`);
            const isChosen = cell?.subject === subject && cell.incident === incident && cell.isFixed === isFixed;
            return (
              <td key={incident}>
                <button
                  type="button"
                  class={isBlocked ? "bad" : toneOf(figures)}
                  aria-pressed={isChosen}
                  onClick={() => onChoose({ subject, incident, figures, isFixed })}
                >
                  {isBlocked ? "blocked" : textOf(figures)}
                </button>
              </td>
            );
          })}
        </tr>
      ))}
    </tbody>
  );
}
