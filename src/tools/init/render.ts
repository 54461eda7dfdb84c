// The text of a first simulation.
import { dirname, relative } from "node:path";
import { printable } from "../../narration/text.ts";
import { renderBody } from "./bodies.ts";
import type { DetectedService, Route } from "./service.ts";

const REQUESTS_MAX = 8;
const COMMENTS_MAX = 12;
/** Routes that need an account, a token from a mail or another service, and those of documentation. */
const NEEDS_MORE =
  /log-?(in|out)|sign-?(in|out)|refresh|forgot|reset|verif|confirm|oauth|callback|google|facebook|github|apple|upload|webhook|\/(docs?|reference|swagger\w*)$/i;
const HEALTH = /\/(health\w*|ready\w*|live\w*|status|ping)$/;

const quote = (text: string) => JSON.stringify(text);
const comment = (text: string) => `// ${printable(text)}`;
const indent = (lines: readonly string[]) => lines.map((line) => `  ${line}`);

/** Hosts that all create the tables at their start would collide before any fault. */
export const hostsFor = ({ migrations }: DetectedService): number => (migrations?.kind === "self" ? 1 : 3);

function renderRequest({ method, path, body }: Route): string {
  const filled = path.replace(/[`\\]|\$(?=\{)/g, "\\$&").replace(/:\w+(\([^)]*\))?\??/g, "$${1 + (n % 3)}");
  const fields = [
    ...(method === "GET" ? [] : [`method: ${quote(method)}`]),
    `path: ${path.includes(":") ? `\`${printable(filled)}\`` : quote(path)}`,
    ...(method === "GET" || method === "DELETE" ? [] : [`body: ${body ? renderBody(body) : "{ value: n }"}`]),
  ];
  return `{ ${fields.join(", ")} },`;
}

/** How many other rows a request names. They have to exist first. */
const referencesOf = ({ body }: Route) => [...(body?.keys() ?? [])].filter((name) => /(Id|_id)$/.test(name)).length;

/** The routes that are likely to succeed on an empty database without a login: writes first, then reads. */
function chooseRoutes(routes: readonly Route[]): readonly Route[] {
  const open = routes.filter(
    ({ needsLogin, path, method }) => !needsLogin && !NEEDS_MORE.test(path) && method !== "DELETE",
  );
  const [plain, writing] = [
    open.filter(({ path }) => !path.includes(":")),
    open.filter(({ method }) => method !== "GET"),
  ];
  const sure = plain.filter(({ method, body }) => method !== "GET" && body);
  const writes = (sure.length > 0 ? sure : writing.slice(0, 2))
    .toSorted((a, b) => referencesOf(a) - referencesOf(b))
    .slice(0, REQUESTS_MAX / 2);
  const reads = plain
    .filter(({ method }) => method === "GET")
    .sort((a, b) => Number(HEALTH.test(a.path)) - Number(HEALTH.test(b.path)));
  const chosen = [...writes, ...reads].slice(0, REQUESTS_MAX);
  return chosen.length > 0 ? chosen : open.length > 0 ? open.slice(0, REQUESTS_MAX) : [{ method: "GET", path: "/" }];
}

function renderClients(routes: readonly Route[], isTyped: boolean): readonly string[] {
  const chosen = chooseRoutes(routes);
  const left = (needsLogin: boolean, heading: string) => {
    const some = routes.filter((route) => !chosen.includes(route) && Boolean(route.needsLogin) === needsLogin);
    const more = some.length > COMMENTS_MAX ? [`… and ${some.length - COMMENTS_MAX} more.`] : [];
    return some.length === 0 ? [] : [heading, ...some.slice(0, COMMENTS_MAX).map(renderRequest), ...more].map(comment);
  };
  const reads = routes.filter(
    ({ method, path, needsLogin }) => method === "GET" && !needsLogin && !path.includes(":") && !NEEDS_MORE.test(path),
  );
  const probed = reads.find(({ path }) => HEALTH.test(path)) ?? reads[0];
  return [
    "// The n-th request of the clients. Requests that change something find more bugs.",
    "request: (n) => {",
    "  const requests = [",
    ...indent(
      indent([
        ...chosen.map(renderRequest),
        ...left(false, "Other routes:"),
        ...left(true, "These seem to need a login, which a `client` can do:"),
      ]),
    ),
    "  ];",
    `  return requests[n % requests.length]${isTyped ? "!" : ""};`,
    "},",
    "// Every host gets this request when the faults are over. The answer is in `state.seen`.",
    `probe: { path: ${quote(probed?.path ?? "/")} },`,
  ];
}

function renderServices(
  { databases, migrations }: DetectedService,
  urlOf: (path: string) => string,
): readonly string[] {
  const keyOf = (host: string) => (host.includes("-") ? quote(host) : host);
  const urls = migrations?.kind === "sql" ? migrations.paths.map(urlOf) : [];
  const schema = urls.length === 0 ? "" : `{ schema: ${urls.length === 1 ? urls[0] : `[${urls.join(", ")}]`} }`;
  const services = [
    ...(databases.postgres === null ? [] : [`${keyOf(databases.postgres)}: postgres(${schema}),`]),
    ...(databases.redis === null ? [] : [`${keyOf(databases.redis)}: redis(),`]),
  ];
  if (services.length === 0) return [];
  const setup = migrations?.kind === "program" ? migrations.setup : null;
  return [
    "services: {",
    ...indent(services),
    "},",
    `localhost: [${[databases.postgres, databases.redis].flatMap((host) => (host === null ? [] : quote(host))).join(", ")}],`,
    ...(setup === null
      ? []
      : [`setup: [{ program: ${urlOf(setup.program)}, args: [${setup.args.map(quote).join(", ")}] }],`]),
    "// A supervisor restarts the program if it exits, as many do when their database is away.",
    "mayExit: true,",
  ];
}

function renderEnvironment({ environment: { values, unset } }: DetectedService): readonly string[] {
  const lines = [...values].map(
    ([name, value]) => `${/^[A-Z_]\w*$/i.test(name) ? name : quote(name)}: ${quote(value)},`,
  );
  return [
    ...(unset.length === 0 ? [] : [comment(`It also reads ${unset.join(", ")}.`)]),
    ...(lines.length === 0 ? [] : ["env: {", ...indent(lines), "},"]),
  ];
}

/** @param file where the simulation is written, relative to the project */
export function renderSimulation(service: DetectedService, name: string, file: string, isTest: boolean): string {
  const { start, listens, routes, databases, unsupported } = service;
  const urlOf = (path: string) => {
    const near = relative(dirname(file), path).replace(/[%#?]/g, encodeURIComponent);
    return `new URL(${quote(near.startsWith("../") ? near : `./${near}`)}, import.meta.url)`;
  };
  const imports = [listens && "eventually", databases.postgres && "postgres", databases.redis && "redis", "simulate"];
  const property = [
    'eventually("every host answers", (hosts) =>',
    '  hosts.every(({ state }) => state.seen !== null && "status" in state.seen && state.seen.status < 500),',
    "),",
  ];
  const options = [
    `program: ${urlOf(start.program)},`,
    ...(start.args.length === 0 ? [] : [`args: [${start.args.map(quote).join(", ")}],`]),
    hostsFor(service) === 1
      ? "// The program creates its tables when it starts. With more hosts, they all do that at the same time."
      : "// They are called n1, n2 and n3. PEERS has all names, with commas between them.",
    `nodes: ${hostsFor(service)},`,
    ...renderServices(service, urlOf),
    ...renderEnvironment(service),
    ...(listens ? renderClients(routes, file.endsWith("ts")) : []),
    "// Add invariants with `always`, and liveness properties with `eventually`. A condition returns true, or a",
    "// sentence that says what is wrong. `state.exports` has the exports of the main module.",
    ...(listens ? ["properties: [", ...indent(property), "],"] : ["properties: [],"]),
  ];
  const lines = [
    `import { ${imports.filter(Boolean).join(", ")} } from "seatrial${isTest ? "/vitest" : ""}";`,
    "",
    ...(unsupported.length === 0
      ? []
      : ["Cannot be simulated:", ...unsupported.map((one) => `- ${one}`)].map(comment).concat("")),
    comment(`npx seatrial run ${file}`),
    `simulate(${quote(name)}, {`,
    ...indent(options),
    "});",
  ];
  return `${lines.join("\n")}\n`;
}
