import type { InitialScenario, PageRequest, PageUpdate } from "./protocol.ts";
import { Session } from "./session.ts";

/** A worker of the browser, as seen from inside. */
interface Port {
  onmessage: ((event: { readonly data: InitialScenario | PageRequest }) => void) | null;
  postMessage(report: PageUpdate): void;
}

/** Runs a cluster for a page: the first message opens it, and each later one gets one report. */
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
