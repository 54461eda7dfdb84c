import { useState } from "preact/hooks";
import type { NodeSummary, PodSummary, ProcessSummary } from "../../cluster/driver/health.ts";
import { type Incident, incidentText } from "../incidents.ts";
import type { ClusterSummary } from "../protocol.ts";

interface Actions {
  readonly onToggle: (incident: Incident) => void;
  readonly onType: (line: string) => void;
}

interface Properties extends Actions {
  readonly summary: ClusterSummary;
}

/** Shows the cluster's hosts with everything that runs on them, and buttons that inject faults into them. */
export function Nodes({ summary, onToggle, onType }: Properties) {
  const { nodes, masters, waiting, incidents, faults = [] } = summary;
  const hosts = [...new Set(masters.map(({ host }) => host))];
  const lasting = new Set(incidents.map(incidentText));
  const actions = { lasting, onToggle, onType };
  return (
    <>
      <Incidents incidents={incidents} hosts={[...hosts, ...nodes.map(({ name }) => name)]} onToggle={onToggle} />
      {faults.length > 0 && (
        <div class="incidents">
          {faults.map((name) => (
            <button type="button" class="lasting" key={name} onClick={() => onType(`delete fault ${name}`)}>
              Fault {name} <b>Delete</b>
            </button>
          ))}
        </div>
      )}
      <div class="hosts">
        {nodes.map((node) => (
          <NodeBox key={node.name} node={node} {...actions} />
        ))}
        {waiting.length > 0 && (
          <div class="host failing">
            <h3>On no node</h3>
            <Pods pods={waiting} onType={onType} />
          </div>
        )}
        {hosts.map((host) => (
          <Master key={host} host={host} processes={masters.filter((one) => one.host === host)} {...actions} />
        ))}
      </div>
    </>
  );
}

interface IncidentsProperties extends Pick<Actions, "onToggle"> {
  readonly incidents: readonly Incident[];
  readonly hosts: readonly string[];
}

/** Shows the active incidents, and controls for cutting the link between two hosts. */
function Incidents({ incidents, hosts, onToggle }: IncidentsProperties) {
  const [chosen, setOne] = useState<string | null>(null);
  const [chosenOther, setOther] = useState<string | null>(null);
  const one = chosen ?? hosts[0] ?? "";
  const other = chosenOther ?? hosts[1] ?? "";
  const isCut = incidents.some(
    (link) => link.kind === "link" && [link.host, link.other].every((end) => end === one || end === other),
  );
  const choice = (value: string, onChange: (host: string) => void, label: string) => (
    <select value={value} onChange={(event) => onChange(event.currentTarget.value)} aria-label={label}>
      {hosts.map((host) => (
        <option key={host}>{host}</option>
      ))}
    </select>
  );
  return (
    <div class="incidents">
      <span>
        Link {choice(one, setOne, "One end of the link")} – {choice(other, setOther, "The other end of the link")}{" "}
        <button
          type="button"
          disabled={one === other || isCut}
          onClick={() => onToggle({ kind: "link", host: one, other })}
        >
          Cut
        </button>
      </span>
      {incidents.map((incident) => (
        <button type="button" class="lasting" key={incidentText(incident)} onClick={() => onToggle(incident)}>
          {incidentText(incident)} <b>Repair</b>
        </button>
      ))}
    </div>
  );
}

interface HostProperties extends Pick<Actions, "onToggle"> {
  readonly host: string;
  readonly lasting: ReadonlySet<string>;
}

function HostButtons({ host, lasting, onToggle }: HostProperties) {
  const button = (incident: Incident, begin: string, end: string) => {
    const label = lasting.has(incidentText(incident)) ? end : begin;
    return (
      <button type="button" onClick={() => onToggle(incident)} aria-label={`${label} ${host}`}>
        {label}
      </button>
    );
  };
  return (
    <>
      {button({ kind: "power", host }, "Power off", "Power on")}
      {button({ kind: "network", host }, "Cut off", "Reconnect")}
    </>
  );
}

function Master({ processes, ...properties }: HostProperties & { readonly processes: readonly ProcessSummary[] }) {
  const { host, lasting, onToggle } = properties;
  const isWell = processes.every(({ isUp }) => isUp);
  const hasPower = !lasting.has(incidentText({ kind: "power", host }));
  return (
    <div class={isWell ? "host" : "host failing"}>
      <h3>
        {host} <small>control plane</small>
      </h3>
      <ul>
        {processes.map(({ id, isUp, isLeader }) => (
          <li key={id} class={`item ${isUp ? "" : "bad"}`}>
            <span class="name">
              {id} <small>{isUp ? (isLeader ? "leads" : "") : hasPower ? "down" : "no power"}</small>
            </span>
            <button
              type="button"
              disabled={!hasPower}
              onClick={() => onToggle({ kind: "process", process: id })}
              aria-label={`${isUp ? "Stop" : "Start"} ${id}`}
            >
              {isUp ? "Stop" : "Start"}
            </button>
          </li>
        ))}
      </ul>
      <footer>
        <HostButtons {...properties} />
      </footer>
    </div>
  );
}

function NodeBox({
  node,
  lasting,
  onToggle,
  onType,
}: Actions & { readonly node: NodeSummary; readonly lasting: ReadonlySet<string> }) {
  const { name, zone, status, tone, isCordoned, pods } = node;
  return (
    <div class={tone === "bad" ? "host failing" : "host"}>
      <h3>
        {name} <small>{zone}</small>
        <small class={`state ${tone}`}>{isCordoned ? `${status}, cordoned` : status}</small>
      </h3>
      <Pods pods={pods} onType={onType} />
      <footer>
        <HostButtons host={name} lasting={lasting} onToggle={onToggle} />
        <button
          type="button"
          onClick={() =>
            onType(isCordoned ? `uncordon ${name}` : `drain ${name} --ignore-daemonsets --delete-emptydir-data --force`)
          }
          aria-label={`${isCordoned ? "Uncordon" : "Drain"} ${name}`}
        >
          {isCordoned ? "Uncordon" : "Drain"}
        </button>
      </footer>
    </div>
  );
}

function Pods({ pods, onType }: { readonly pods: readonly PodSummary[] } & Pick<Actions, "onType">) {
  return (
    <ul>
      {pods.map(({ uid, namespace, name, ready, status, tone, isUnnoticed }) => {
        const at = namespace === "default" ? name : `${name} -n ${namespace}`;
        return (
          <li key={uid} class={`item ${tone === "good" ? "" : tone}`}>
            <button
              type="button"
              class="name"
              title={isUnnoticed ? "kubectl still calls it Running" : `describe pod ${at}`}
              onClick={() => onType(`describe pod ${at}`)}
            >
              {namespace === "default" ? "" : `${namespace}/`}
              {name} <small class={tone}>{status === "Running" ? ready : `${status} ${ready}`}</small>
            </button>
            <button
              type="button"
              aria-label={`Delete pod ${name}`}
              title={`delete pod ${at}`}
              onClick={() => onType(`delete pod ${at}`)}
            >
              ×
            </button>
          </li>
        );
      })}
    </ul>
  );
}
