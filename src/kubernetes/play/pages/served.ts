import { text as readText } from "node:stream/consumers";
import { BoundedMap } from "../../../engine/simulator/bounded-map.ts";
import type { ServedCluster } from "../../serve/cluster.ts";
import type { FaultController } from "../../serve/control/control.ts";
import type { Listener } from "../../serve/server/server.ts";
import { LiveCluster } from "../live.ts";
import type { PageRequest } from "../protocol.ts";

const PAGES_MAX = 10;

/**
 * Returns the HTTP handler for the page that shows a served cluster. GET returns the page itself, and POST returns the
 * data that the page asks for.
 */
export function pageListener(cluster: ServedCluster, control: FaultController): Listener {
  /** The state for each open page, by the name that the page gives itself, with the most recently used one last. */
  const pages = new BoundedMap<string, LiveCluster>(PAGES_MAX, (_, live) => live.close());
  const pageNamed = (name: string) => {
    const live = pages.get(name) ?? new LiveCluster(cluster, control);
    pages.renew(name, live);
    return live;
  };
  let page: Promise<string> | null = null;
  return (request, response) => {
    const send = (status: number, type: string, text: string) => {
      response.writeHead(status, { "content-type": `${type}; charset=utf-8`, "cache-control": "no-store" });
      response.end(text);
    };
    const fail = (error: unknown) => send(500, "text/plain", String((error as Error)?.stack ?? error));
    if (request.method === "GET") {
      // Render the page only when it is first requested.
      page ??= import("./documents.ts").then(({ renderServedPage }) => renderServedPage());
      page.then((html) => send(200, "text/html", html), fail);
      return;
    }
    readText(request)
      .then((body) => pageNamed(request.url ?? "").handle(JSON.parse(body) as PageRequest))
      .then((update) => send(200, "application/json", JSON.stringify(update)))
      .catch(fail);
  };
}
