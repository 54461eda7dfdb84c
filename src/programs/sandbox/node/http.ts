/** A request to the program's own server. */
export interface HttpRequest {
  readonly method?: string;
  readonly path?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Text, or plain data that is sent as JSON. */
  readonly body?: unknown;
}

/** The headers of a response, by their names in lower case. Only `set-cookie` is a list. */
export type HttpHeaders = Readonly<Record<string, string | undefined>> & { readonly "set-cookie"?: readonly string[] };

/** The program's response, or the reason that there is none. The answer to a probe has no headers. */
export type HttpAnswer =
  | { readonly status: number; readonly body: string; readonly headers?: HttpHeaders }
  | { readonly error: string };

/** An HTTP response of the program, in the form that clients receive and that their history records. */
export interface HttpResponse {
  readonly status: number;
  /** Whether the status is below 400. */
  readonly ok: boolean;
  readonly headers: HttpHeaders;
  readonly body: string;
  /** The parsed body; undefined if it is no JSON. */
  // biome-ignore lint/suspicious/noExplicitAny: like the result of JSON.parse
  readonly json: any;
}
