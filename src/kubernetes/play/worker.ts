import type { InitialScenario, PageRequest, PageUpdate } from "./protocol.ts";
import { Session } from "./session.ts";

/** The global scope of a Web Worker, as the code inside the worker sees it. */
interface Port {
  onmessage: ((event: { readonly data: InitialScenario | PageRequest }) => void) | null;
  postMessage(report: PageUpdate): void;
}

/**
 * Runs a cluster in a worker for a page. The first message starts the cluster, and each later message gets one update
 * in reply.
 */
export function servePage(port: Port): void {
  let session: Session | null = null;
  port.onmessage = ({ data }) => {
    try {
      if (session === null) {
        session = new Session(data as InitialScenario);
        port.postMessage(session.handle({ kind: "advance", ms: 0, eventsMax: 1 }));
      } else port.postMessage(session.handle(data as PageRequest));
    } catch (error) {
      const reason = String(error instanceof Error ? error.stack : error);
      port.postMessage({ kind: "broken", message: `The simulation has ended with an internal error.\n${reason}` });
    }
  };
}
