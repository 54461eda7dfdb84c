/** Liveness probes that kill a healthy program: while it starts, while it is busy, or while another server is down. */
import type { Container, KubeObject, Probe } from "../../../../models/machinery/kinds/index.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { desiredPodCount, podSpecOf } from "../../cluster/manifests/index.ts";
import { isProxy } from "../application/guesses/dependencies.ts";
import { checksOtherMembers, knownProgramOf } from "../application/guesses/known-programs.ts";
import { findSetting, type Setting, settingsOf, withoutFiles } from "../application/guesses/settings.ts";
import { allowedStartSeconds, TELLING_DELAY_SECONDS } from "../application/guesses/timing.ts";
import type { Program } from "../application/index.ts";
import { besides, containersOf } from "../application/selection.ts";
import type { Severity } from "../result.ts";
import { type Context, containersIn, finding, type Rule } from "./context.ts";

interface Probed {
  readonly workload: KubeObject;
  readonly container: Container;
  /** The liveness probe, or the startup probe if the container has no liveness probe. */
  readonly probe: Probe;
  readonly program: Program | undefined;
  readonly settings: readonly Setting[];
  /**
   * The inferred facts about the workload's program, if this container is the one that answers its requests. Undefined
   * if the container answers no Service, or only assists the container that does.
   */
  readonly server: Program | undefined;
}

type Check = (
  probed: Probed,
  context: Context,
) => {
  readonly text: string;
  readonly fix: string;
  readonly severity?: Severity;
  /** The probe that the finding is about. Defaults to the liveness probe. */
  readonly probeField?: "startupProbe" | "livenessProbe";
  /** Whether the finding concerns the whole program, so that baselines identify it without the container's name. */
  readonly isOfProgram?: boolean;
  readonly isGuessed?: true;
} | null;

const CHECKS: readonly (readonly [id: string, Check])[] = [
  ["liveness-needs-others", needsOthers],
  ["probe-kills-start", killsStart],
  ["probe-kills-busy-pod", killsBusyPod],
];

export const livenessProbes: Rule = (context) =>
  containersIn(context.workloads).flatMap(({ workload, container, field }) => {
    const { livenessProbe, startupProbe, name, image } = container;
    const probe = livenessProbe ?? startupProbe;
    if (probe === undefined) return [];
    const program = context.application?.programs.get(displayNameOf(workload));
    const isServer = (program?.services.length ?? 0) > 0 && !/exporter|metrics/.test(`${name} ${image}`);
    const settings = settingsOf(workload, container, context.objects);
    const probed = { workload, container, probe, program, settings, server: isServer ? program : undefined };
    return CHECKS.flatMap(([id, check]) => {
      // A startup probe can only kill a container while it starts.
      const found = livenessProbe !== undefined || check === killsStart ? check(probed, context) : null;
      if (found === null) return [];
      const { severity = "warning", probeField = "livenessProbe", isOfProgram, ...details } = found;
      const place = { field: `${field}.${probeField}`, ...(!isOfProgram && { key: name }) };
      return finding(workload, id, severity, { ...place, ...details });
    });
  });

const DATABASE_VARIABLE =
  /(^|_)(DATABASE|DATASOURCE|DB|POSTGRES(QL|DB)?|MYSQL|MARIADB|PG)_*(URL|URI|HOST(NAME)?|DSN|CONNECTION(_STRING)?)$/i;
const DATABASE_URL = /\b(postgres(ql)?|mysql|mariadb|sqlserver)(\+\w+)?:\/\//;

/**
 * Returns the evidence that a server stores its data in an SQL database, or undefined. A variable counts even if its
 * value comes from outside the manifests.
 */
function databaseOf({ container, settings, server }: Probed): string | undefined {
  if (server === undefined || knownProgramOf(container).keepsData || isProxy(container)) return undefined;
  const variables = [...((container.env ?? []) as readonly { readonly name: string }[]), ...settings];
  const variable = variables.find(
    ({ name }) => DATABASE_VARIABLE.test(name) && !settings.some((one) => one.name === name && one.text === ""),
  );
  return variable === undefined ? findSetting(settings, DATABASE_URL)?.evidence : `env ${variable.name}`;
}

/** Matches the path of Spring Boot's overall health check, which also checks the application's databases and queues. */
const OVERALL_HEALTH = /\/actuator\/health\/?$/;
const READINESS_PATH = /read(yz?|iness)\/?$/;
const SHALLOW_PATH = /live|ping|healthz|version/;

function needsOthers(probed: Probed): ReturnType<Check> {
  const { workload, container, probe } = probed;
  const path = probe.httpGet?.path ?? "";
  const fix = "let the liveness probe check only the process itself";
  if (OVERALL_HEALTH.test(path) || (desiredPodCount(workload) > 1 && checksOtherMembers(container, probe)))
    return {
      text: `is restarted while other servers are down: the liveness probe of container ${container.name} also depends on them`,
      fix,
    };
  const database = databaseOf(probed);
  const isShared = path === container.readinessProbe?.httpGet?.path && !SHALLOW_PATH.test(path);
  if (database === undefined || !(isShared || READINESS_PATH.test(path))) return null;
  return {
    text: READINESS_PATH.test(path)
      ? `may be restarted while its database (${database}) is down: its liveness probe asks the readiness check ${path}`
      : `uses ${path} for both liveness and readiness: if that check asks its database (${database}), it is restarted while the database is down`,
    fix,
    // Many programs have only one check, which asks nobody else.
    severity: READINESS_PATH.test(path) ? "warning" : "note",
  };
}

/**
 * A probe that gives its container at least this long to start is assumed to leave time for most database migrations, and
 * gets only a note. A default probe with a one-minute delay allows this much, which shows that its authors have considered
 * slow starts.
 */
const MIGRATION_SECONDS = 80;
const MIGRATES =
  /^(-\w*c)?=.*\b(migrate|db upgrade|alembic upgrade)\b|^(?![^=]*(skip|disable|no[-_]))[^=]*migrat[^=]*=(true|1)$/is;
const MIGRATION_TASK =
  /migrat|schema|alembic|flyway|liquibase|(init|upgrade|setup)[-_ ]?db|db[-_ :]?(init|upgrade|setup)/i;

function killsStart(probed: Probed, context: Context): ReturnType<Check> {
  const { workload, container, probe, program, settings, server } = probed;
  const fix = "allow several minutes with a startupProbe";
  const expected = container.readinessProbe?.initialDelaySeconds ?? 0;
  const allowed = allowedStartSeconds(container);
  const kind = container.startupProbe === undefined ? "liveness" : "startup";
  const limit = `its ${kind} probe can kill it after ${allowed} s`;
  if (kind === "liveness" && expected >= Math.max(TELLING_DELAY_SECONDS, 2 * allowed))
    return { text: `may never start: its readiness probe expects a start of ${expected} s, but ${limit}`, fix };
  const start = program?.start;
  const usual = start?.value.usualSeconds ?? -1;
  if (start?.value.container === container.name && usual >= allowed) {
    const text = `may never start: ${limit}, and it probably needs ${usual} s (${start.evidence})`;
    return { text, fix, probeField: `${kind}Probe`, isOfProgram: true };
  }
  if (kind === "startup" || server === undefined || start?.isStated || usual >= allowed) return null;
  if (probe.exec !== undefined) return null;
  const migration = findSetting(withoutFiles(settings), MIGRATES)?.evidence;
  if (allowed >= MIGRATION_SECONDS) {
    const text = `never starts if a migration of its database (${migration}) is slow: ${limit}`;
    return migration === undefined ? null : { text, fix, severity: "note" };
  }
  if (migration !== undefined)
    return { text: `never starts if it is slow to reach or migrate its database (${migration}): ${limit}`, fix };
  const database = isMigratedByOthers(workload, context) ? undefined : databaseOf(probed);
  if (database === undefined) return null;
  return {
    text: `has little time to start, in case it waits for or migrates its database (${database}) before it listens: ${limit}`,
    fix: `if it does, ${fix}`,
    isGuessed: true,
  };
}

function isMigratedByOthers(workload: KubeObject, { workloads, laterHooks = [] }: Context): boolean {
  const jobs = besides(workload, [...workloads, ...laterHooks]).filter(({ kind }) => kind === "Job");
  const inits = besides(workload, workloads).flatMap((one) => podSpecOf(one)?.initContainers ?? []);
  const tasks = [...inits, ...jobs.flatMap(containersOf)];
  return [
    ...jobs.map(({ metadata }) => metadata.name),
    ...tasks.map(({ name, command = [], args = [] }) => [name, ...command, ...args].join(" ")),
  ].some((text) => MIGRATION_TASK.test(text));
}

/** Matches probe commands that load a language runtime, which alone can take a second. */
const SLOW_COMMAND =
  /(?:^|-c\s+|&&\s*|exec\s+)(?:\S*\/)?(node|npm|java|celery|airflow|rails|bundle|mongosh|nodetool|cqlsh|rabbitmqctl|rabbitmq-diagnostics)\s/;
/** Matches servers with one event loop or few workers, in which a probe has to queue behind requests. */
const QUEUES_PROBES =
  /\b(gunicorn|uvicorn|uwsgi|puma)|^(NODE_OPTIONS|RAILS_ENV|DJANGO_SETTINGS_MODULE|WEB_CONCURRENCY)=/i;
/** Matches an image or a command of Node.js. */
const RUNS_NODE = /(^|[\s/])(node|npm|npx|yarn|pnpm)([\s:]|$)/;
/** Matches the settings of further frameworks that build a page for each request. */
const RENDERS_PAGES = /^(ASPNETCORE|PHP|WORDPRESS|SPRING|NEXT|NUXT|PHX|FLASK)_\w*=/i;
const BUSY_SECONDS = 30;

function killsBusyPod(probed: Probed): ReturnType<Check> {
  if ((probed.probe.timeoutSeconds ?? 1) > 1) return null;
  const likely = whyOneSecondIsShort(probed);
  const why = likely ?? whyHomePageIsSlow(probed);
  if (why === null) return null;
  return {
    severity: likely === null ? "note" : "warning",
    text: `may be restarted under load: the liveness probe of container ${probed.container.name} times out after 1 s, and ${why}`,
    fix: "raise timeoutSeconds and failureThreshold of the liveness probe",
  };
}

/** Returns the setting that shows a server in which a probe has to queue behind requests. */
function queueingRuntimeOf({ container: { image, command = [], args = [] }, settings }: Probed): Setting | undefined {
  // Charts set NODE_ENV for all their containers, whatever these run.
  const isNode = RUNS_NODE.test([image, ...command, ...args].join(" "));
  const own = withoutFiles(settings);
  return findSetting(own, QUEUES_PROBES) ?? (isNode ? findSetting(own, /^NODE_ENV=/) : undefined);
}

function whyOneSecondIsShort(probed: Probed): string | null {
  const { probe, server } = probed;
  const { readinessProbe } = probed.container;
  const { failureThreshold = 3, periodSeconds = 10, exec, httpGet } = probe;
  const [, command] = SLOW_COMMAND.exec(exec?.command?.join(" ") ?? "") ?? [];
  if (command !== undefined) return `it has to start ${command}`;
  if (server === undefined) return null;
  if (failureThreshold === 1) return "one failure is enough";
  if (httpGet === undefined || failureThreshold * periodSeconds > BUSY_SECONDS) return null;
  const patience = readinessProbe?.timeoutSeconds ?? 1;
  if (patience >= 5 && readinessProbe?.httpGet?.path === httpGet.path)
    return `the readiness probe allows ${patience} s for the same check`;
  const runtime = queueingRuntimeOf(probed);
  return runtime === undefined ? null : `such a server (${runtime.evidence}) lets it wait behind requests`;
}

/** Under sustained load every retry fails too, so the period and the threshold do not matter here. */
function whyHomePageIsSlow(probed: Probed): string | null {
  const { probe, settings, server } = probed;
  if (server === undefined || probe.httpGet === undefined || (probe.httpGet.path ?? "/") !== "/") return null;
  const framework = findSetting(withoutFiles(settings), RENDERS_PAGES) ?? queueingRuntimeOf(probed);
  return framework === undefined ? null : `it asks for the home page, which the server (${framework.evidence}) renders`;
}
