import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { WatchEvent } from "../../../models/machinery/api.ts";
import { ClusterNarrator } from "../../cluster/narration/narrator.ts";
import { aliasesOfKey, objectLabel, relatedNames } from "../../cluster/narration/objects.ts";
import { type NarratedLine, type Narrator, WEIGHT } from "../../narration/narrator.ts";
import type { ProgramTypes } from "../../sandbox/node/machine.ts";
import type { TraceEntry } from "../../simulator/trace.ts";
import { ProgramNarrator } from "../program-narrator.ts";
import { isPacket, isProgram, type OperatorTypes } from "./system.ts";

const ASKED_MAX = 5000;

/** Tells a run of a cluster and the programs beside it. */
export class OperatorNarrator implements Narrator<OperatorTypes> {
  readonly #cluster = new ClusterNarrator();
  readonly #programs = new ProgramNarrator({});
  /** The last request on each connection: `GET /api/v1/pods`. */
  readonly #asked = new Map<string, string>();

  tell(entry: TraceEntry<OperatorTypes>): readonly NarratedLine[] {
    const { process, what } = entry;
    if (process === null) return [];
    const packet = what.kind === "step" && what.input.kind === "receive" ? what.input.message : null;
    const isOfProgram = isProgram(process.state);
    if (packet !== null && isPacket(packet) && packet.kind === "data") {
      const { connection = "", text = "" } = packet;
      if (!isOfProgram) this.#remember(connection, text);
      else if (this.#asked.has(connection)) {
        const { from } = (what as { readonly input: { readonly from: string } }).input;
        const heard = this.#heard(connection, text).map(
          (one): NarratedLine => ({ who: from, whom: process.id, ...one }),
        );
        // What it prints in this step.
        const printed = this.#programs.tell(entry as unknown as TraceEntry<ProgramTypes>).filter(({ whom }) => !whom);
        return [...heard, ...printed];
      }
    }
    return isOfProgram
      ? this.#programs.tell(entry as unknown as TraceEntry<ProgramTypes>)
      : this.#cluster.tell(entry as unknown as TraceEntry<ClusterTypes>);
  }

  tellStart(entry: TraceEntry<OperatorTypes>): readonly NarratedLine[] {
    const isOfProgram = entry.process !== null && isProgram(entry.process.state);
    return isOfProgram ? this.#programs.tellStart(entry as unknown as TraceEntry<ProgramTypes>) : [];
  }

  #remember(connection: string, text: string): void {
    const request = /^([A-Z]+ \S+) HTTP/.exec(text)?.[1];
    if (request === undefined) return;
    this.#asked.set(connection, request);
    if (this.#asked.size > ASKED_MAX) this.#asked.delete(this.#asked.keys().next().value!);
  }

  /** Narrates the answers of an API server to a program. Successful writes have a line when they are committed. */
  #heard(connection: string, text: string): readonly Pick<NarratedLine, "what" | "weight" | "about">[] {
    const [, status = "", body = ""] = /^HTTP\/1.1 (\d+).*?\r\n\r\n(.*)$/s.exec(text) ?? [];
    if (status === "") return eventsIn(text);
    const request = this.#asked.get(connection)!;
    const about = namesIn(request);
    if (Number(status) < 400) return [{ what: `answers ${request}: ${status}`, weight: WEIGHT.plumbing, about }];
    const { reason = "", message = "" } = JSON.parse(body) as { readonly reason?: string; readonly message?: string };
    // Clients expect that an object may not exist.
    const weight = status === "404" ? WEIGHT.detail : WEIGHT.change;
    return [{ what: `refuses ${request}: ${status} ${reason}, ${message}`, weight, about }];
  }
}

/** The object that a request names: `/apis/apps/v1/namespaces/default/deployments/web` is about `default/web`. */
function namesIn(request: string): readonly string[] {
  const [, namespace, name] = /\/namespaces\/([^/?]+)\/[^/?]+\/([^/?]+)/.exec(request) ?? [];
  return name === undefined ? [] : aliasesOfKey(`${namespace}/${name}`);
}

/** The events in a part of a watch. */
function eventsIn(chunk: string): readonly Pick<NarratedLine, "what" | "weight" | "about">[] {
  const lines = chunk.split("\n").filter((line) => line.startsWith("{"));
  const events = lines.map(
    (line) => JSON.parse(line) as WatchEvent | { readonly type: "ERROR"; readonly object: never },
  );
  return events.map(({ type, object }) => {
    if (type === "ERROR")
      return { what: `ends its watch: ${JSON.stringify(object)}`, weight: WEIGHT.change, about: [] };
    return { what: `watch: ${type} ${objectLabel(object)}`, weight: WEIGHT.detail, about: relatedNames(object) };
  });
}
