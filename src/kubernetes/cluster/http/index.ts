/** The API of Kubernetes over http, in front of whoever carries out its requests. */
export {
  type ApiCall,
  type ApiWatch,
  isWatchErrorEvent,
  toHttpResponse,
  WATCH_HEADERS,
  watchErrorLine,
  watchLines,
} from "./answers.ts";
export { BUILT_IN_RESOURCES, customResources, type ServedResource, undefinedResource } from "./discovery/resources.ts";
export { type ApiBackend, createApiListener, type Watcher } from "./handler.ts";
export { type HttpRequest, type HttpResponse, toStatusResponse } from "./http.ts";
export { type ParsedApiRequest, parseApiRequest } from "./requests.ts";
