// The containers of InversifyJS, TSyringe and TypeDI, which create the routers and controllers of some services.
import type { Class } from "@babel/types";
import type { ExternalCall, Interpreter } from "./interpreter.ts";
import { schemaOfType } from "./types.ts";
import { isThing, type Scope, Thing, type Value } from "./values.ts";

export class Injector {
  readonly #interpreter: Interpreter;
  readonly #classes = new Map<Value, Value>();
  readonly #instances = new Map<Value, Thing | undefined>();

  constructor(interpreter: Interpreter) {
    this.#interpreter = interpreter;
  }

  onCall({ receiver, method, args: [key] }: ExternalCall): Thing | null {
    if (!/^(inversify|tsyringe|typedi)\b/.test(receiver.name)) return null;
    if (method === "to") this.#classes.set(receiver.items[0], key);
    return /^(get|getAsync|resolve)$/.test(method) ? (this.#instanceOf(key) ?? new Thing("object")) : null;
  }

  #instanceOf(key: Value): Thing | undefined {
    const made = this.#classes.get(key) ?? key;
    if (!isThing(made, "class") || this.#instances.has(made)) return this.#instances.get(made);
    // A cycle of dependencies ends here.
    this.#instances.set(made, undefined);
    const { node, scope } = made.code as { node: Class; scope: Scope };
    const own = node.body.body.filter((one) => one.type === "ClassMethod").find(({ kind }) => kind === "constructor");
    const args = (own?.params ?? []).map((given) => {
      const parameter = given.type === "TSParameterProperty" ? given.parameter : given;
      if (parameter.type !== "Identifier") return undefined;
      const [decorator] = (given as typeof parameter).decorators ?? parameter.decorators ?? [];
      const [token] = decorator?.expression.type === "CallExpression" ? decorator.expression.arguments : [];
      return this.#instanceOf(
        this.#interpreter.evaluate(token, scope) ?? schemaOfType(parameter.typeAnnotation, scope),
      );
    });
    return this.#instances.set(made, this.#interpreter.construct(made, args)).get(made);
  }
}
