import { readFileSync } from "node:fs";
import { parseValue } from "../../src/kubernetes/cluster/manifests/documents.ts";

/** One entry of `requests.yaml`. */
export interface Listed {
  /** `GET /version`. */
  readonly ask: string;
  readonly accept?: string;
  /** The media type of the body. */
  readonly type?: string;
  readonly body?: unknown;
  /** The body as it is, in place of `body`. */
  readonly text?: string;
  /** Ask again until the answer has this status. */
  readonly until?: number;
}

/** A request as both servers get it. */
export interface Request {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface Answer {
  readonly status: number;
  readonly type: string;
  readonly warning?: string;
  readonly body: string;
}

export const LISTED = parseValue(readFileSync(new URL("requests.yaml", import.meta.url), "utf8")) as readonly Listed[];

export function requestOf({ ask, accept = "application/json", type, body, text }: Listed): Request {
  const [method = "", path = ""] = ask.split(" ");
  const sent = text ?? (body === undefined ? "" : JSON.stringify(body));
  const hasBody = text !== undefined || body !== undefined;
  return {
    method,
    path,
    headers: { accept, ...(hasBody ? { "content-type": type ?? "application/json" } : {}) },
    body: sent,
  };
}
