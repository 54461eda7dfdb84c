// The routes of NestJS controllers, with the global prefix and versions in the path.
import type { Class, ClassMethod, Node } from "@babel/types";
import { type Body, bodyOfClass, decoratorsOf, renderBody, sampleOf } from "./bodies.ts";
import type { ExternalCall, Interpreter } from "./interpreter.ts";
import type { Route } from "./route.ts";
import { nameIn, type Sources, textOf } from "./sources.ts";
import { fieldOf, itemsOf, lookUp, type Scope, type Thing, type Value } from "./values.ts";

const GUARDED = /@UseGuards\((?!\s*Throttler\w*\s*\))|@(Auth|Roles|ApiBearerAuth)\w*\(/;
const PUBLIC = /@(Is)?Public\w*\(|@(Skip|No)\w*Auth\w*\(|@AllowAnon\w*\(|public: true|AuthType\.None/;
const GLOBAL_GUARD = /APP_GUARD,\s*use\w+:\s*(?!\s|Throttler)|useGlobalGuards\(/;

export class NestRoutes {
  readonly #interpreter: Interpreter;
  readonly #hasGlobalGuard: boolean;
  readonly #routes: (Route & { readonly version: string | undefined })[] = [];
  #prefix = "";
  #excluded: readonly string[] = [];
  /** The version prefix and default version of Nest's URI versioning. Null if versions are not part of the path. */
  #versioning: { readonly prefix: string; readonly usual: string | undefined } | null = null;

  constructor(interpreter: Interpreter, { files }: Sources) {
    this.#interpreter = interpreter;
    this.#hasGlobalGuard = [...files.values()].some(({ text }) => GLOBAL_GUARD.test(text));
  }

  #firstString(value: Value): string | undefined {
    return this.#interpreter.stringOf(itemsOf(value)[0]);
  }

  onCall({ receiver, method, args: [first, second], texts }: ExternalCall): Thing | null {
    if (method === "setGlobalPrefix") {
      this.#prefix = this.#firstString(first) ?? "api";
      this.#excluded = itemsOf(fieldOf(second, "exclude")).flatMap(
        (one) => this.#firstString(fieldOf(one, "path") ?? one) ?? [],
      );
    } else if (method === "enableVersioning" && !/HEADER|MEDIA_TYPE|CUSTOM/.test(texts[0] ?? "")) {
      const prefix = fieldOf(first, "prefix") ?? "v";
      this.#versioning = {
        prefix: typeof prefix === "string" ? prefix : "",
        usual: this.#firstString(fieldOf(first, "defaultVersion")),
      };
    } else return null;
    return receiver;
  }

  /** The first decorator of a node whose name matches, and its first argument. */
  #decorator(node: Class | ClassMethod, name: RegExp, scope: Scope): { name: string; value: Value } | null {
    for (const { expression: call } of node.decorators ?? [])
      if (call.type === "CallExpression" && name.test(nameIn(call.callee)))
        return { name: nameIn(call.callee), value: this.#interpreter.evaluate(call.arguments[0], scope) };
    return null;
  }

  onClass(node: Class, scope: Scope): void {
    const controller = this.#decorator(node, /^(Json)?Controller$/, scope);
    if (controller === null) return;
    const base = this.#firstString(fieldOf(controller.value, "path") ?? controller.value) ?? "";
    for (const member of node.body.body) {
      if (member.type !== "ClassMethod") continue;
      const verb = this.#decorator(member, /^(Get|Post|Put|Patch|Delete)$/, scope);
      if (verb === null) continue;
      const decorators = `${decoratorsOf(scope.source, node)} ${decoratorsOf(scope.source, member)}`;
      this.#routes.push({
        method: verb.name.toUpperCase(),
        path: `${base}/${this.#firstString(verb.value) ?? ""}`,
        needsLogin: !PUBLIC.test(decorators) && (this.#hasGlobalGuard || GUARDED.test(decorators)),
        body: bodyOf(member.params, scope),
        version: this.#firstString(
          this.#decorator(member, /^Version$/, scope)?.value ?? fieldOf(controller.value, "version"),
        ),
      });
    }
  }

  all(): readonly Route[] {
    const plain = (path: string) => path.replace(/^\/+|\/+$/g, "");
    return this.#routes.map(({ version = this.#versioning?.usual, path, ...route }) => {
      const prefix = this.#excluded.some((one) => plain(one) === plain(path)) ? "" : this.#prefix;
      const versioned = this.#versioning === null || version === undefined ? "" : this.#versioning.prefix + version;
      return { ...route, path: `${prefix}/${versioned}/${path}` };
    });
  }
}

/** Returns the body of the parameter with `@Body()`, or one with a field for each `@Body("name")`. */
function bodyOf(parameters: readonly Node[], scope: Scope): Body | null {
  const fields = new Map<string, string>();
  for (const parameter of parameters) {
    const [decorator, name] = /@Body\((?:["']([^"']+))?/.exec(decoratorsOf(scope.source, parameter)) ?? [];
    if (decorator === undefined || parameter.type !== "Identifier") continue;
    const type = textOf(scope.source, parameter.typeAnnotation).replace(/^:\s*/, "");
    const body = bodyOfClass(lookUp(scope, type));
    if (name === undefined) return body;
    fields.set(name, body === null ? sampleOf(name, type) : renderBody(body));
  }
  return fields.size === 0 ? null : fields;
}
