/** How long programs take to start and to stop. */

import { parseSeconds } from "../../../../../models/kernel/duration.ts";
import { sleepOf } from "../../../../../models/machinery/commands.ts";
import type { Container } from "../../../../../models/machinery/kinds/index.ts";
import type { Duration, Fact } from "../types.ts";
import { imageNameOf, knownProgramOf } from "./known-programs.ts";
import { type Configured, lineOf, type Setting } from "./settings.ts";

/**
 * The shortest initial delay of a liveness probe that indicates a slow start. Shorter delays are set out of habit, and
 * say nothing about the program.
 */
export const TELLING_DELAY_SECONDS = 30;

const JAVA = /^(JAVA_OPTS|JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS|SPRING_\w+)=|^=(\S*\/)?java$/;
const JAVA_SECONDS = 10;
const SPRING_SECONDS = 20;

/**
 * Infers the start time of a workload's slowest container. Returns null if nothing suggests that any container starts
 * slowly.
 */
export function inferStart(containers: readonly Configured[]): Fact<Duration> | null {
  const facts = containers.flatMap(({ container, field, settings }) => {
    const { name, livenessProbe, readinessProbe, startupProbe, command = [], args = [] } = container;
    const fact = (seconds: number, evidence: string, part: string): Fact<Duration> => ({
      // A guess must not get a container killed that works for its authors.
      value: {
        container: name,
        seconds: Math.min(seconds, safeStartSeconds(container)),
        usualSeconds: seconds,
      },
      evidence,
      field: `${field}.${part}`,
    });
    const delay = (readinessProbe ?? startupProbe) === undefined ? (livenessProbe?.initialDelaySeconds ?? 0) : 0;
    const [, pause = ""] =
      /(?:^|\s-\w*c\s+)(sleep\s+\d+[smh]?)\s*(?:;|&&|\n)\s*\S/.exec([...command, ...args].join(" ")) ?? [];
    const java = settings.find((one) => one.kind !== "file" && JAVA.test(lineOf(one)));
    const isSpring = [livenessProbe, readinessProbe, startupProbe].some((probe) =>
      probe?.httpGet?.path?.includes("/actuator/"),
    );
    return [
      fact(isSpring ? SPRING_SECONDS : 0, "a probe of Spring Boot", "image"),
      fact(java === undefined ? 0 : JAVA_SECONDS, `Java, by ${java?.evidence}`, "image"),
      fact(knownProgramOf(container).startSeconds ?? 0, `image ${imageNameOf(container)}`, "image"),
      fact(
        delay < TELLING_DELAY_SECONDS ? 0 : Math.round(delay / 2),
        `half of the ${delay} s that its liveness probe waits`,
        "livenessProbe.initialDelaySeconds",
      ),
      fact(sleepOf([pause]) / 1e6, "its command sleeps first", command.length > 0 ? "command" : "args"),
    ];
  });
  return (
    facts
      .filter(({ value }) => value.usualSeconds! > 1)
      .sort((a, b) => b.value.usualSeconds! - a.value.usualSeconds!)[0] ?? null
  );
}

/**
 * Returns the longest time that a container can take to start without being killed by its startup or liveness probe.
 */
export function allowedStartSeconds({ startupProbe, livenessProbe }: Container): number {
  const probe = startupProbe ?? livenessProbe;
  if (probe === undefined) return Number.POSITIVE_INFINITY;
  const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = probe;
  return initialDelaySeconds + (failureThreshold - 1) * periodSeconds;
}

/** Returns the longest start that leaves a margin before the container's probes kill it. */
export function safeStartSeconds(container: Container): number {
  return Math.floor(0.8 * allowedStartSeconds(container));
}

/**
 * Matches settings that delay a program's shutdown after SIGTERM, as used by Kubernetes' own servers, Traefik, Quarkus,
 * ingress-nginx, CoreDNS and many others.
 */
const SHUTDOWN_DELAY =
  /(?:shut_?down[-_.]?delay(?:[-_.]?(?:duration|seconds))?|requestAcceptGraceTimeout|shutdown-grace-period|lame[-_]?duck(?:[-_]duration)?|min[-_]sigterm[-_]delay)["']?[ \t]*[=: ][ \t]*["']?(\d[\w.]*)/i;

/** How long a container goes on answering after SIGTERM, if a setting says so. */
export function inferShutdown({ container, settings }: Configured): Fact<Duration> | null {
  for (const setting of settings) {
    const seconds = parseSeconds(SHUTDOWN_DELAY.exec(lineOf(setting))?.[1] ?? "0") ?? 0;
    if (seconds > 0)
      return { value: { container: container.name, seconds }, evidence: setting.evidence, field: setting.field };
  }
  return null;
}

/**
 * Infers the duration of a preStop hook that the kubelet model cannot interpret, because the hook is more than
 * a `sleep` at its start.
 */
export function inferPreStop({ container, field, settings }: Configured): Fact<Duration> | null {
  const hook = container.lifecycle?.preStop;
  if (hook === undefined || hook.sleep !== undefined) return null;
  const command = hook.exec?.command ?? [];
  const text = command.join(" ");
  const scripts = settings.filter(({ kind, name }) => kind === "file" && text.split(/[\s/;]/).includes(name));
  const whole = withVariables([text, ...scripts.map(lineOf)].join("\n"), settings);
  const seconds = sleepOf([withoutLoops(whole.replace(/(^|\s)#.*/g, ""))]) / 1e6;
  const literal = sleepOf(command) / 1e6;
  const certainSeconds = leadingSleepOf(command);
  if (literal > 0 && literal === seconds && literal === certainSeconds) return null;
  const source = seconds === 0 ? "no sleep in the hook" : (scripts[0]?.evidence ?? "the text of the hook");
  const evidence = literal > seconds ? "a sleep in the hook may be skipped" : source;
  const value = { container: container.name, seconds, certainSeconds };
  return { value, evidence, field: `${field}.lifecycle.preStop` };
}

/** Matches a `sleep` with which a shell script begins, and for which the shell waits. */
const LEADING_SLEEP = /^\s*(?:set -\w+[;\s]+)?(?:exec )?(?:\S*\/)?sleep +[\d.]+[smh]? *(?:$|;|&&|\n)/;

/** Returns the seconds for which a command sleeps before it does anything else. */
function leadingSleepOf(command: readonly string[]): number {
  const [program = "", flags = "", script = ""] = command;
  const isShell = /(^|\/)\w*sh$/.test(program) && /^-\w*c\w*$/.test(flags);
  const text = isShell ? script : /(^|\/)sleep$/.test(program) ? command.join(" ") : "";
  return sleepOf(LEADING_SLEEP.exec(text) ?? []) / 1e6;
}

/** Matches the start of a shell loop with its condition, or the end of a loop. */
const LOOP_BOUNDARY = /((?:\b(?:while|until)\s[^;\n]*)?[;\n)]\s*do(?=[\s(])|[;\n&)}]\s*done\b)/;

/** Removes the loops from a shell script. A loop may end at once, so its pauses are not certain. */
function withoutLoops(script: string): string {
  const outside: string[] = [];
  let depth = 0;
  for (const [i, part] of script.split(LOOP_BOUNDARY).entries()) {
    if (i % 2 === 1) depth = Math.max(0, depth + (part.endsWith("done") ? -1 : 1));
    else if (depth === 0) outside.push(part);
  }
  return outside.join("\n");
}

/** Replaces `$NAME`, `${NAME}` and `${NAME:-default}` as a shell does, and drops the quotes around them. */
function withVariables(script: string, settings: readonly Setting[]): string {
  return script.replace(/"?\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\})"?/g, (all, bare, braced, fallback) => {
    const variable = settings.find(({ kind, name }) => kind === "env" && name === (bare ?? braced));
    return variable?.text ?? fallback ?? all;
  });
}
