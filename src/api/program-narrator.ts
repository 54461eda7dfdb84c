import type { ProcessId } from "../../models/kernel/index.ts";
import { type NarratedLine, type Narrator, WEIGHT } from "../narration/narrator.ts";
import { truncateMiddle } from "../narration/text.ts";
import type { HttpRequest, ProgramTypes } from "../sandbox/node/machine.ts";
import type { MessageFormatter } from "../sandbox/service.ts";
import type { ProcessView } from "../simulator/system.ts";
import type { TraceEntry } from "../simulator/trace.ts";

export type MessageFormatters = Readonly<Record<ProcessId, MessageFormatter | undefined>>;

/** The length of a message in a line. */
const MESSAGE_MAX = 300;

/** Narrates a run of a program: what clients ask, what goes over connections, and what the program prints. */
export class ProgramNarrator implements Narrator<ProgramTypes> {
  readonly #formatters: MessageFormatters;

  /** @param formatters how to read what goes to and from some hosts; for all others, it is http */
  constructor(formatters: MessageFormatters = {}) {
    this.#formatters = formatters;
  }

  tell({ what, process }: TraceEntry<ProgramTypes>): readonly NarratedLine[] {
    if (process === null) return [];
    const who = process.id;
    if (what.kind === "lost") return [];
    if (what.kind === "effect") {
      const { effect } = what;
      if (effect.kind !== "reply" || effect.id.startsWith("look")) return [];
      const { response } = effect;
      const answer = "error" in response ? `fails: ${response.error}` : `${response.status} ${short(response.body)}`;
      return [{ who, what: `answers ${effect.id}: ${answer}`, weight: WEIGHT.turn, about: [effect.id] }];
    }
    if (what.kind !== "step") return [];
    return [...this.#input(what.input, who), ...printedBy(process)];
  }

  tellStart({ process }: TraceEntry<ProgramTypes>): readonly NarratedLine[] {
    return process === null ? [] : printedBy(process);
  }

  #format(from: ProcessId, to: ProcessId, text: string): string {
    return this.#formatters[to]?.(text, false) ?? this.#formatters[from]?.(text, true) ?? firstLine(text);
  }

  #input(
    input: Extract<TraceEntry<ProgramTypes>["what"], { readonly kind: "step" }>["input"],
    who: string,
  ): readonly NarratedLine[] {
    if (input.kind === "timer") return [];
    if (input.kind === "request") {
      if ("look" in input.body) return [];
      const { method = "GET", path = "/", body } = input.body as HttpRequest;
      const text = body === undefined ? "" : ` ${short(typeof body === "string" ? body : JSON.stringify(body))}`;
      const asked = `is asked ${input.id}: ${method} ${path}${text}`;
      return [{ who, what: asked, weight: WEIGHT.turn, about: [input.id] }];
    }
    const { from, message } = input;
    if (from === who) return [];
    const told = (words: string, weight: NarratedLine["weight"]): readonly NarratedLine[] => [
      { who: from, whom: who, what: words, weight, about: [], alike: `${from} ${who} ${words.replace(/\d+/g, "0")}` },
    ];
    switch (message.kind) {
      case "data":
      case "datagram":
        return told(short(this.#format(from, who, message.text ?? "")), WEIGHT.turn);
      case "refused":
        return told("refuses the connection", WEIGHT.change);
      case "reset":
        return told("resets the connection", WEIGHT.change);
      case "gone":
        return told("has ended, and its connections are reset", WEIGHT.change);
      default:
        return told(message.kind, WEIGHT.plumbing);
    }
  }
}

function printedBy({ id, state }: ProcessView<ProgramTypes>): readonly NarratedLine[] {
  return state.printed.map((output) => ({ who: id, what: `prints ${output}`, weight: WEIGHT.turn, about: [], output }));
}

/** Of http, the request or the status, and the body. */
function firstLine(text: string): string {
  const [head = "", ...body] = text.split("\r\n\r\n");
  const first = (head.split("\r\n")[0] ?? "").replace(/ ?HTTP\/1\.[01] ?/, "");
  return [first, ...body].join(" ");
}

function short(text: string): string {
  return truncateMiddle(text.replace(/\s+/g, " ").trim(), MESSAGE_MAX);
}
