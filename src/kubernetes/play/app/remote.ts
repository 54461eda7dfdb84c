import type { InitialScenario, PageRequest, PageUpdate } from "../protocol.ts";

/** The interval at which the page polls the cluster, in milliseconds. */
const LOOK_MS = 100;

/** Stands in for the page's Worker when the cluster runs in `serve` and is shared with other clients. */
export class RemoteWorker {
  onmessage: ((event: MessageEvent<PageUpdate>) => void) | null = null;
  readonly #url: string;

  /**
   * @param url the URL to poll. Each page appends a random ID, because the server tracks which updates each page has
   *   already received
   */
  constructor(url: string) {
    this.#url = `${url}?${Math.random().toString(36).slice(2)}`;
  }

  async postMessage(message: InitialScenario | PageRequest): Promise<void> {
    const request: PageRequest = "kind" in message ? message : { kind: "advance", ms: 0, eventsMax: 0 };
    if (request.kind === "advance") await later();
    const data = await this.#ask(request);
    // The page may not be ready for its first message yet.
    while (this.onmessage === null) await later();
    this.onmessage({ data } as MessageEvent<PageUpdate>);
  }

  async #ask(request: PageRequest): Promise<PageUpdate> {
    try {
      const response = await fetch(this.#url, { method: "POST", body: JSON.stringify(request) });
      if (response.ok) return await response.json();
      return { kind: "broken", message: await response.text() };
    } catch {
      return { kind: "broken", message: "The cluster is not served any more." };
    }
  }
}

function later(): Promise<void> {
  return new Promise((done) => setTimeout(done, LOOK_MS));
}
