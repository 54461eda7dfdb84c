// The thread that owns our servers and their sockets. A simulation is synchronous, so it waits for this thread.
import { answerCalls } from "../../node/blocking-thread.ts";
import { gapName } from "../gaps.ts";
import type { Installation } from "./binaries.ts";
import type { Clock, Event, Outcome } from "./calls.ts";
import { Cluster } from "./cluster.ts";
import { LockStep } from "./lockstep.ts";
import { buildTemplate, readTemplate, type Template, type TemplateOrder } from "./template.ts";

export type Call =
  | { readonly kind: "build"; readonly order: TemplateOrder }
  | {
      readonly kind: "exchange";
      /** The name of the simulated host. Each host has its own Postgres server. */
      readonly host: string;
      readonly installation: Installation;
      readonly template: string;
      readonly event: Event;
      readonly clock: Clock;
    };

export type Reply = { readonly result: string } | { readonly error: string };

interface Server {
  readonly cluster: Cluster;
  template: (Template & { readonly file: string }) | null;
  running: LockStep | null;
}

const servers = new Map<string, Server>();
const NOTHING: Outcome = { output: [], dueMs: null, probed: [], misses: [], gaps: [] };

async function exchange({ host, installation, template, event, clock }: Call & { kind: "exchange" }): Promise<Outcome> {
  const key = `${host} ${installation.directory}`;
  const isFirstBoot = event.kind === "boot" && !event.isRestart;
  if (isFirstBoot && !servers.has(key))
    servers.set(key, { cluster: new Cluster(installation), template: null, running: null });
  const server = servers.get(key);
  // A missing server has already failed earlier in this run, and that failure was reported.
  if (server === undefined) return NOTHING;
  try {
    if (event.kind === "boot") {
      const { running } = server;
      server.running = null;
      await running?.crash(event.isRestart);
      if (server.template?.file !== template) server.template = { ...readTemplate(template), file: template };
      if (isFirstBoot) server.cluster.restore(server.template.snapshot);
      server.running = await LockStep.start(server.cluster, event.seed, event.probe);
      for (const gap of server.template.gaps) server.running.reportGap(gap);
    }
    return await server.running!.handle(event, clock);
  } catch (error) {
    // The next run gets a new server.
    servers.delete(key);
    await server.running?.crash(false).catch(() => {});
    await server.cluster.remove().catch(() => {});
    return { ...NOTHING, gaps: [gapName("failure", (error as Error).message)] };
  }
}

async function perform(call: Call): Promise<Reply> {
  try {
    if (call.kind === "exchange") return { result: JSON.stringify(await exchange(call)) };
    await buildTemplate(call.order);
    return { result: "" };
  } catch (error) {
    return { error: (error as Error).message };
  }
}

answerCalls(perform);
