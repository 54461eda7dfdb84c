// The requests of a key-value server in Go, guessed from the routes that its source registers.

export interface Request {
  readonly method?: string;
  readonly path: string;
  readonly body?: unknown;
}

export interface Routes {
  /** All routes, each as its method, if it has one, and its path. */
  readonly all: readonly string[];
  /** A path that clients can get without parameters, or `/` if none is known. */
  readonly plainPath: string;
  /** The requests that write and read a key, or null if no routes look like them. */
  readonly keyValue: { readonly write: Request; readonly read: Request } | null;
}

/** Matches the routes of net/http, gorilla/mux, chi, gin, echo and fiber. */
const ROUTE =
  /(\b\w+)?\.(Handle(?:Func)?|GET|POST|PUT|Get|Post|Put)\(\s*"(?:([A-Z]+) +)?(\/[^"]*)",(?:.*\.Methods\((?:"|http\.Method)(\w+))?/g;
/** Matches a router whose routes share a prefix, and captures its variable, that of its parent, and the prefix. */
const GROUP = /\b(\w+) *:?= *(\w+)\.(?:Group|PathPrefix)\("(\/[^"]*)"/g;
/** Matches the paths with which a handler compares that of its request. */
const COMPARED_PATH = /\.URL\.Path(?:,| ==) *"(\/[^"]*)"/g;
const OF_OPERATORS =
  /join|leave|remove|delete|status|stats|health|ready|metrics|debug|raft|cluster|leader|vote|append|snapshot|ping/i;
const PARAMETER = /\{\w+(\.\.\.|:[^}]*)?\}|[:*]\w+/g;

export function guessRoutes(source: string): Routes {
  const groups = [...source.matchAll(GROUP)];
  /** Returns the prefix of the last group that was assigned to a variable before a position. */
  const prefixOf = (router: string, at: number): string => {
    const group = groups.findLast(({ 1: name, index }) => name === router && index < at);
    return group === undefined ? "" : prefixOf(group[2]!, group.index) + group[3]!.replace(/\/$/, "");
  };
  const routes = Array.from(
    source.matchAll(ROUTE),
    ({ 1: router = "", 2: call = "", 3: inPattern, 4: path = "", 5: inChain, index }) => ({
      method: (inPattern ?? inChain ?? (call.startsWith("Handle") ? "" : call)).toUpperCase(),
      path: prefixOf(router, index) + path,
    }),
  );
  for (const [, path = ""] of source.matchAll(COMPARED_PATH)) routes.push({ method: "", path });
  const all = [...new Set(routes.map(({ method, path }) => `${method} ${path}`.trim()))];
  const own = routes.filter(({ path }) => !OF_OPERATORS.test(path));
  const harmless = [...own, ...routes.filter(({ path }) => /health|status|ping/.test(path))];
  const plainPath = harmless.find(({ method, path }) => method === "GET" && path.search(PARAMETER) < 0)?.path ?? "/";
  const find = (name: RegExp, methods: readonly string[]) => {
    const ofMethod = own.filter(({ method }) => methods.includes(method));
    const any = own.filter(({ method }) => method === "").sort((a, b) => b.path.length - a.path.length);
    const withKey = ofMethod.find(({ path }) => path.search(PARAMETER) >= 0);
    return [...ofMethod, ...any].find(({ path }) => name.test(path)) ?? withKey ?? ofMethod[0] ?? any[0];
  };
  const write = find(/\b(set|put|write)\b/i, ["PUT", "POST"]);
  const read = find(/\b(get|read)\b/i, ["GET"]);
  if (write === undefined || read === undefined) return { all, plainPath, keyValue: null };
  const inQuery = (name: string) => new RegExp(`(?:Get|Query|QueryParam|FormValue)\\("(${name})"\\)`).exec(source)?.[1];
  const inJson = (name: string) => new RegExp(`json:"(${name})[",]`).exec(source)?.[1];
  const key = inQuery("key|k");
  const value = inQuery("value|val|v");
  const fields = { key: inJson("[kK]ey"), value: inJson("[vV]alue|val") };
  const pathOf = (path: string) => {
    const placeholders = ["$(KEY)", "$(VALUE)"];
    const filled = path.replace(PARAMETER, () => placeholders.shift() ?? "x");
    return filled !== path
      ? filled
      : path.endsWith("/") || key === undefined
        ? `${path.replace(/\/$/, "")}/$(KEY)`
        : `${path}?${key}=$(KEY)`;
  };
  const method = write.method || (/MethodPut|"PUT"/.test(source) ? "PUT" : "POST");
  const hasKeyInPath = write.path.search(PARAMETER) >= 0 || write.path.endsWith("/");
  const path = pathOf(write.path);
  const request = (): Request => {
    if (path.includes("$(VALUE)")) return { method, path };
    if (value !== undefined) return { method, path: `${path}${path.includes("?") ? "&" : "?"}${value}=$(VALUE)` };
    if (fields.value === undefined || (hasKeyInPath && /\bReadAll\(\w+\.(Request\.)?Body/.test(source)))
      return { method, path, body: "$(VALUE)" };
    const body = { ...(!hasKeyInPath && { [fields.key ?? "key"]: "$(KEY)" }), [fields.value]: "$(VALUE)" };
    return { method, path: hasKeyInPath ? path : write.path, body };
  };
  const keyValue = { write: request(), read: { path: pathOf(read.path) } };
  // A route without a final slash serves no paths below it, unless the program takes its paths apart.
  const isInvented = (route: Request, { path }: Request) =>
    path === `${route.path}/$(KEY)` && !source.includes(`.URL.Path, "${route.path}`);
  return {
    all,
    plainPath,
    keyValue: isInvented(write, keyValue.write) || isInvented(read, keyValue.read) ? null : keyValue,
  };
}
