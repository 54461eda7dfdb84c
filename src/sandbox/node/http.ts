/** A request to the program's own server. */
export interface HttpRequest {
  readonly method?: string;
  readonly path?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Text, or plain data that is sent as JSON. */
  readonly body?: unknown;
}

/** The program's response, or the reason that there is none. */
export type HttpAnswer = { readonly status: number; readonly body: string } | { readonly error: string };
