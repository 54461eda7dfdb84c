import { type Message, parseMessages } from "./protocol.ts";

/** Formats messages of Postgres's protocol for people: statements with their values, rows, and errors. */
export function formatPostgresMessage(text: string, isAnswer: boolean): string {
  const bytes = Buffer.from(text, "latin1");
  // Only the messages that open a connection begin with their length.
  if (bytes[0] === 0) return "connects";
  return (
    parseMessages(bytes, false)
      .messages.map(isAnswer ? answered : asked)
      .filter(Boolean)
      .join(" ") || "is ready"
  );
}

function asked({ kind, bytes, sql = "" }: Message): string {
  return kind === "B" ? valuesAt(bytes, afterFormats(bytes)) : sql;
}

function answered({ kind, bytes }: Message): string {
  if (kind === "D") return valuesAt(bytes, 5);
  if (kind === "E") return `fails: ${/\0M([^\0]*)/.exec(bytes.toString())?.[1]}`;
  return kind === "C" ? bytes.toString("utf8", 5, bytes.length - 1) : "";
}

/** Behind the names of the portal and the statement comes how each value is written. */
function afterFormats(bind: Buffer): number {
  const at = bind.indexOf(0, bind.indexOf(0, 5) + 1) + 1;
  return at + 2 + bind.readInt16BE(at) * 2;
}

function valuesAt(bytes: Buffer, start: number): string {
  const values: string[] = [];
  let at = start + 2;
  for (let left = bytes.readInt16BE(start); left > 0; left--) {
    const length = bytes.readInt32BE(at);
    at += 4;
    values.push(length < 0 ? "NULL" : bytes.toString("utf8", at, at + length));
    at += Math.max(0, length);
  }
  return values.length === 0 ? "" : `[${values.join(", ")}]`;
}
