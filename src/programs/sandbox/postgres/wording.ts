import { fieldsOf, type Message, parseMessages, stringsOf, valuesOf } from "./protocol.ts";

/** Formats messages of Postgres's protocol for people: statements with their values, rows, and errors. */
export function formatPostgresMessage(text: string, isAnswer: boolean): string {
  const bytes = Buffer.from(text, "latin1");
  // Only the messages that open a connection begin with their length.
  if (bytes[0] === 0) return "connects";
  return (
    parseMessages(bytes, false)
      .messages.map(isAnswer ? answered : describeRequest)
      .filter(Boolean)
      .join(" ") || "is ready"
  );
}

function describeRequest(message: Message): string {
  return message.kind === "B" ? formatValues(message) : (message.sql ?? "");
}

function answered(message: Message): string {
  const { kind } = message;
  if (kind === "D") return formatValues(message);
  if (kind === "E") return `fails: ${fieldsOf(message).M}`;
  if (kind === "A") return `notifies ${message.bytes.toString("utf8", 9).replaceAll("\0", " ").trim()}`;
  return kind === "C" ? stringsOf(message, 1)[0]! : "";
}

function formatValues(message: Message): string {
  const values = valuesOf(message).map((value) => value ?? "NULL");
  return values.length === 0 ? "" : `[${values.join(", ")}]`;
}
