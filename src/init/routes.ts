// The routes of Express, Fastify, Koa, Hono and hapi, with the prefixes of their routers.
import { bodyOfChecks, bodyOfSchema } from "./bodies.ts";
import { bodyOfHandler } from "./handlers.ts";
import { Injector } from "./injection.ts";
import { type ExternalCall, Interpreter } from "./interpreter.ts";
import { NestRoutes } from "./nest.ts";
import type { Route } from "./route.ts";
import type { Sources } from "./sources.ts";
import { fieldOf, isThing, itemsOf, Thing, type Value } from "./values.ts";

/** A file that @fastify/autoload loads, with the prefix that its folder gives it. */
export interface Autoloaded {
  readonly file: string;
  readonly prefix: string;
}

type Entry = { readonly path: string } & (
  | { readonly kind: "route"; readonly route: Route }
  | { readonly kind: "mount"; readonly router: Thing; readonly needsLogin: boolean }
  /** An authentication middleware. Routes that are added later below its path need a login. */
  | { readonly kind: "guard" }
);

const METHODS = /^(get|post|put|patch|delete)$/i;

/** Whether the source text of a middleware suggests that it turns away requests without a login. */
function isGuard(text: string): boolean {
  if (/^(async\b|function\b|\(|\w+\s*=>)/.test(text))
    return /jwtVerify|authenticate\(|isAuthenticated|\b401\b|Unauthorized/.test(text) && !/^[^)]*\berr/.test(text);
  const names = text
    .replace(/(["'`]).*?\1/gs, "")
    // Options, as in `session({ secret: JWT_SECRET })`, say nothing.
    .replace(/\{.*\}|\b[A-Z]+_[A-Z_]+\b/gs, "")
    .replace(/\w*(schema|validation|validator|limiter|controller|router|routes|author(?!i))[\w.]*/gi, "");
  return (
    /auth|jwt|token|protect|logged|(require|ensure|check)s?(login|user)|guard|admin|permission|role/i.test(names) &&
    !/optional|initialize/i.test(names)
  );
}

/** Returns the source text of the hooks in the options of a Fastify route. */
const hooksIn = (text: string) =>
  text.match(/(?<=\b(onRequest|preHandler|preValidation|middleware)\s*:\s*)(\[[^\]]*|.*)/g) ?? [];

const joinPaths = (...parts: readonly string[]): string =>
  `/${parts.join("/").split("/").filter(Boolean).join("/")}`.replace(/\{(\w+)\}/g, ":$1");

/**
 * Collects a program's routers and their routes. Any value from a package counts as a router once routes are added to
 * it.
 */
class Routers {
  readonly #entries = new Map<Thing, Entry[]>();
  readonly #prefixes = new Map<Thing, string>();
  readonly #injector: Injector;
  /**
   * Whether the program has set a default authentication strategy in hapi, which applies to every route that does not
   * opt out.
   */
  #hasDefaultAuth = false;
  readonly nest: NestRoutes;
  readonly interpreter: Interpreter;

  constructor(sources: Sources, env: ReadonlyMap<string, string>) {
    this.interpreter = new Interpreter(sources, env, {
      onCall: (call) => this.#onCall(call),
      onClass: (node, scope) => this.nest.onClass(node, scope),
    });
    this.#injector = new Injector(this.interpreter);
    this.nest = new NestRoutes(this.interpreter, sources);
  }

  #add(router: Thing, entry: Entry): Thing {
    this.#entries.getOrInsert(router, []).push(entry);
    return router;
  }

  /** Creates a router, and mounts it on `parent` under the prefix `path`. */
  child(parent: Thing, path: string, name = parent.name): Thing {
    const router = new Thing("external", name);
    this.#add(parent, { kind: "mount", path, router, needsLogin: false });
    return router;
  }

  #addRoute(router: Thing, method: string, path: string, handlers: readonly Value[], needsLogin: boolean): Thing {
    const evaluate = this.interpreter.evaluate.bind(this.interpreter);
    const bodies = /^(get|delete)$/i.test(method)
      ? []
      : [
          ...handlers.map((one) => bodyOfSchema(one)),
          bodyOfChecks(handlers),
          ...handlers.toReversed().map((one) => bodyOfHandler(one, evaluate)),
        ];
    const route = {
      method: method.toUpperCase(),
      path,
      needsLogin,
      body: bodies.find((body) => body !== null) ?? null,
    };
    return this.#add(router, { kind: "route", path, route });
  }

  /** Adds a route that is described by one options object, as in Fastify, hapi and @hono/zod-openapi. */
  #addDescribed(router: Thing, given: Value, text: string): void {
    const options = isThing(given, "external") ? given.items[0] : given;
    const path = this.interpreter.stringOf(fieldOf(options, "url") ?? fieldOf(options, "path"));
    const [method] = itemsOf(fieldOf(options, "method"));
    const settings = fieldOf(options, "options") ?? fieldOf(options, "config");
    const auth = fieldOf(settings, "auth") ?? this.#hasDefaultAuth;
    const needsLogin = auth !== false || hooksIn(text).some(isGuard) || fieldOf(options, "security") !== undefined;
    const handler = fieldOf(options, "handler") ?? fieldOf(settings, "handler");
    if (path !== undefined && typeof method === "string" && METHODS.test(method))
      this.#addRoute(
        router,
        method,
        path,
        [options, fieldOf(fieldOf(settings, "validate"), "payload"), handler],
        needsLogin,
      );
  }

  /** Handles a call of `use` in Express, Koa or Hono. */
  #use({ receiver, args, texts }: ExternalCall): Thing {
    const path =
      args.length > 1 && !isThing(args[0], "function") ? this.interpreter.stringOf(itemsOf(args[0])[0]) : undefined;
    let needsLogin = false;
    let hasMounted = false;
    for (const [i, arg] of args.entries()) {
      const routers = itemsOf(arg).filter(
        (one) => isThing(one, "external") && (this.#entries.has(one) || /router|hono$/i.test(one.name)),
      );
      for (const router of routers)
        this.#add(receiver, { kind: "mount", path: path ?? "", router: router as Thing, needsLogin });
      hasMounted ||= routers.length > 0;
      needsLogin ||= routers.length === 0 && (i > 0 || path === undefined) && isGuard(texts[i] ?? "");
    }
    return needsLogin && !hasMounted
      ? this.#add(receiver, { kind: "guard", path: path?.replace(/[{(]?\/?[.]?\*.*/, "") ?? "" })
      : receiver;
  }

  /** Handles a call of `register` in Fastify or hapi. */
  #register({ receiver, args: [plugins, options] }: ExternalCall): Thing {
    const { interpreter } = this;
    for (const given of itemsOf(plugins)) {
      let plugin = interpreter.defaultOf(given);
      // `{ plugin: require("./a") }`, where the module may export `plugin`, too.
      for (let depth = 0; depth < 2; depth++) plugin = interpreter.defaultOf(fieldOf(plugin, "plugin") ?? plugin);
      const prefix = fieldOf(fieldOf(given, "routes") ?? fieldOf(options, "routes") ?? options, "prefix");
      const router = this.child(receiver, interpreter.stringOf(prefix) ?? "");
      interpreter.call(fieldOf(plugin, "register") ?? plugin, [router, fieldOf(given, "options") ?? options]);
    }
    return receiver;
  }

  #onCall(call: ExternalCall): Thing | null {
    const { receiver, method, args, texts } = call;
    const { interpreter } = this;
    const injected = this.#injector.onCall(call);
    if (injected !== null) return injected;
    const path = interpreter.stringOf(itemsOf(args[0])[0]);
    if (METHODS.test(method)) {
      // `router.route("/a").get(handler)` has no path of its own.
      const isChained = receiver.name === "route";
      const isClient = /axios|got|ky|superagent|redis/i.test(receiver.name);
      if (!isChained && (args.length < 2 || isClient || path === undefined || !/^(\/|$)/.test(path))) return null;
      const before = texts.slice(isChained ? 0 : 1, -1);
      const needsLogin = before.flatMap((text) => (text.startsWith("{") ? hooksIn(text) : [text])).some(isGuard);
      return this.#addRoute(
        receiver,
        method,
        isChained ? "" : path!,
        args.slice(isChained ? 0 : 1).flatMap(itemsOf),
        needsLogin,
      );
    }
    switch (method) {
      case "use":
      case "all":
        return this.#use(call);
      case "route":
      case "openapi":
        if (path !== undefined) return args.length === 1 ? this.child(receiver, path, "route") : this.#use(call);
        for (const one of itemsOf(args[0])) this.#addDescribed(receiver, one, args.length === 1 ? texts[0]! : "");
        return receiver;
      case "register":
        return this.#register(call);
      case "default":
        this.#hasDefaultAuth ||= receiver.name.endsWith(".auth");
        return null;
      case "addHook":
        return /^(onRequest|pre)/.test(path ?? "") && isGuard(texts[1] ?? "")
          ? this.#add(receiver, { kind: "guard", path: "" })
          : receiver;
      case "prefix":
      case "basePath":
        this.#prefixes.set(receiver, path ?? "");
        return receiver;
      case "routes":
      case "middleware":
      case "withTypeProvider":
        return receiver;
      default:
        return this.nest.onCall(call);
    }
  }

  #routesOf(router: Thing, above: readonly Thing[]): readonly Route[] {
    if (above.includes(router)) return [];
    const prefix = this.#prefixes.get(router) ?? this.interpreter.stringOf(fieldOf(router.items[0], "prefix")) ?? "";
    const guarded: string[] = [];
    return (this.#entries.get(router) ?? []).flatMap((entry) => {
      if (entry.kind === "guard") {
        guarded.push(joinPaths(entry.path));
        return [];
      }
      const routes =
        entry.kind === "route" ? [{ ...entry.route, path: "" }] : this.#routesOf(entry.router, [...above, router]);
      return routes.map((route) => {
        const path = joinPaths(entry.path, route.path);
        const isGuarded =
          (entry.kind === "mount" && entry.needsLogin) || guarded.some((start) => path.startsWith(start));
        return { ...route, path: joinPaths(prefix, path), needsLogin: route.needsLogin === true || isGuarded };
      });
    });
  }

  /** Returns all routes, starting from the top-level routers, which no other router mounts. */
  all(): readonly Route[] {
    const mounted = new Set([...this.#entries.values()].flat().map((entry) => entry.kind === "mount" && entry.router));
    return [...this.#entries.keys()]
      .filter((router) => !mounted.has(router))
      .flatMap((router) => this.#routesOf(router, []));
  }
}

/** The routes that a program adds when it starts, in that order. */
export function findRoutes(
  sources: Sources,
  env: ReadonlyMap<string, string>,
  autoloaded: readonly Autoloaded[],
): readonly Route[] {
  const routers = new Routers(sources, env);
  const { interpreter, nest } = routers;
  const [main] = sources.files.keys();
  const app = new Thing("external", "fastify");
  // fastify-cli calls the export of the main file.
  interpreter.call(interpreter.defaultOf(interpreter.load(main!)), [app]);
  for (const { file, prefix } of autoloaded) {
    const exports = interpreter.load(file);
    const own = interpreter.stringOf(fieldOf(exports, "autoPrefix")) ?? "";
    interpreter.call(interpreter.defaultOf(exports), [routers.child(app, joinPaths(prefix, own))]);
  }
  const routes = [...routers.all(), ...nest.all()].map((route) => ({ ...route, path: joinPaths(route.path) }));
  const keys = routes.map(({ method, path }) => `${method} ${path}`);
  return routes.filter(({ path }, i) => !path.includes("*") && keys.indexOf(keys[i]!) === i);
}
