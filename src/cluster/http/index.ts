/** The API of Kubernetes over http, in front of whoever carries out its requests. */
export {
  type AskedCall,
  type AskedWatch,
  answerTo,
  errorLine,
  isToldAsEvent,
  WATCH_HEADERS,
  watchLines,
} from "./answers.ts";
export { BUILT_IN, customResources, type ServedResource, undefinedResource } from "./discovery/resources.ts";
export { apiOverHttp, type Executor, type Watcher } from "./handler.ts";
export { type HttpRequest, type HttpResponse, statusAnswer } from "./http.ts";
export { type Asked, askedBy } from "./requests.ts";
