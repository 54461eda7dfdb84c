// Follows a program's start without running it: imports, constants, calls of its own functions, and classes. It takes
// both branches of each condition, and packages are black boxes whose calls an observer sees.
import type { CallExpression, Class, Node } from "@babel/types";
import { childNodes, nameIn, type Source, type Sources, textOf } from "./sources.ts";
import { schemaOfType } from "./types.ts";
import { isThing, itemsOf, listOf, lookUp, type Scope, Thing, type Value } from "./values.ts";

/** A method call on a value that comes from a package, rather than from the project's own code. */
export interface ExternalCall {
  readonly receiver: Thing;
  readonly method: string;
  readonly args: readonly Value[];
  /** The source text of each argument. */
  readonly texts: readonly string[];
}

export interface Observer {
  /**
   * Called for each method call on a value from a package. Returns the call's result, or null if the call is not
   * recognized, in which case the interpreter follows its callbacks.
   */
  onCall(call: ExternalCall): Thing | null;
  onClass(node: Class, scope: Scope): void;
}

const STEPS_MAX = 500_000;
const NESTING_MAX = 4;
/** Matches the functions that return their first argument. */
const WRAPPERS = /^(fastify-plugin(\.\w+)?|Object\.(freeze|assign)|Promise\.resolve)$/;

export class Interpreter {
  readonly #sources: Sources;
  readonly #env: ReadonlyMap<string, string>;
  readonly #observer: Observer;
  /** The `module` object of each file, by the file's path. */
  readonly #modules = new Map<string, Thing>();
  readonly #globals = new Map<string, Thing>();
  /**
   * The call stack of the static interpreter: the functions and classes that it is currently evaluating, each with its
   * `this`. Used to detect recursion.
   */
  readonly #active: (readonly [Node, Value])[] = [];
  #steps = 0;

  constructor(sources: Sources, env: ReadonlyMap<string, string>, observer: Observer) {
    this.#sources = sources;
    this.#env = env;
    this.#observer = observer;
  }

  /** Interprets a file, unless that has been done already, and returns its exports. */
  load(path: string): Value {
    let module = this.#modules.get(path);
    if (module === undefined) {
      const source = this.#sources.files.get(path)!;
      const exports = new Thing("object");
      module = new Thing("object");
      module.fields.set("exports", exports);
      this.#modules.set(path, module);
      this.evaluate(source.tree, { source, names: new Map(Object.entries({ module, exports })), outer: null });
    }
    return module.fields.get("exports");
  }

  /** Returns a module's default export if it has one, and otherwise its exports. */
  defaultOf(exports: Value): Value {
    return (isThing(exports, "object") && exports.fields.get("default")) || exports;
  }

  #import({ imports }: Source, specifier: string): Value {
    const path = imports.get(specifier);
    return path === undefined ? new Thing("external", specifier) : this.load(path);
  }

  /**
   * Converts a value to a string. For a setting such as `config.get("app.apiPrefix")`, returns the matching environment
   * variable, or else the default that the call gives.
   */
  stringOf(value: Value): string | undefined {
    if (!isThing(value)) return value === undefined ? undefined : String(value);
    const [key = value.name, fallback] = value.items;
    if (value.kind !== "external" || typeof key !== "string") return undefined;
    const variable = key
      .split(".")
      .at(-1)!
      .replace(/([a-z])([A-Z])/g, "$1_$2");
    return this.#env.get(variable.toUpperCase()) ?? (typeof fallback === "string" ? fallback : undefined);
  }

  #member(object: Value, key: string): Value {
    if (!isThing(object)) return undefined;
    if (object.name === "process.env") return this.#env.get(key);
    if (object.kind === "external" && !object.fields.has(key))
      object.fields.set(key, new Thing("external", `${object.name}.${key}`));
    return object.fields.get(key);
  }

  /**
   * Returns whether a call is recursive and should not be followed. Recursion with a different `this` is allowed up to
   * a limit, because routers with the same base class mount each other.
   */
  #isRecursion(node: Node, self: Value): boolean {
    const calls = this.#active.filter(([active]) => active === node);
    return calls.length >= NESTING_MAX || calls.some(([, other]) => other === self);
  }

  construct(made: Thing, args: readonly Value[]): Thing {
    const instance = new Thing("object");
    this.#fill(instance, made, args);
    return instance;
  }

  call(callee: Value, args: readonly Value[], self?: Value): Value {
    const code = isThing(callee, "function") ? callee.code : undefined;
    if (code === undefined || !("params" in code.node) || this.#isRecursion(code.node, self)) return undefined;
    const { node } = code;
    const scope: Scope = { source: code.scope.source, names: new Map([["return", undefined]]), outer: code.scope };
    if (node.type !== "ArrowFunctionExpression") scope.names.set("this", self);
    for (const [i, parameter] of node.params.entries()) this.#bind(parameter, args[i], scope);
    this.#active.push([node, self]);
    const result = this.evaluate(node.body, scope);
    this.#active.pop();
    return node.body.type === "BlockStatement" ? scope.names.get("return") : result;
  }

  #bind(pattern: Node, value: Value, scope: Scope): void {
    if (pattern.type === "Identifier") scope.names.set(pattern.name, value);
    else if (pattern.type === "AssignmentPattern")
      this.#bind(pattern.left, value ?? this.evaluate(pattern.right, scope), scope);
    else if (pattern.type === "TSParameterProperty") {
      const { parameter } = pattern;
      this.#bind(parameter, value, scope);
      const name = nameIn(parameter.type === "Identifier" ? parameter : parameter.left);
      (lookUp(scope, "this") as Thing | undefined)?.fields?.set(name, scope.names.get(name));
    } else if (pattern.type === "ArrayPattern")
      for (const [i, item] of pattern.elements.entries()) item && this.#bind(item, itemsOf(value)[i], scope);
    else if (pattern.type === "ObjectPattern")
      for (const one of pattern.properties)
        if (one.type === "ObjectProperty") this.#bind(one.value, this.#member(value, nameIn(one.key)), scope);
  }

  #assign(target: Node, value: Value, scope: Scope): void {
    if (target.type === "MemberExpression") {
      const object = this.evaluate(target.object, scope);
      if (isThing(object)) object.fields.set(this.#keyOf(target.property, target.computed, scope), value);
      return;
    }
    let owner = scope;
    while (owner.outer !== null && !owner.names.has(nameIn(target))) owner = owner.outer;
    this.#bind(target, value, owner);
  }

  #keyOf(key: Node, isComputed: boolean | null | undefined, scope: Scope): string {
    return isComputed ? (this.stringOf(this.evaluate(key, scope)) ?? "") : nameIn(key);
  }

  #all(nodes: readonly (Node | null)[], scope: Scope): Value[] {
    return nodes.flatMap((node) =>
      node?.type === "SpreadElement" ? itemsOf(this.evaluate(node.argument, scope)) : [this.evaluate(node, scope)],
    );
  }

  #closure(node: NonNullable<Thing["code"]>["node"], scope: Scope): Thing {
    return Object.assign(new Thing("params" in node ? "function" : "class"), { code: { node, scope } });
  }

  /**
   * Interprets the construction of an object: gives it the members of the class `made` and of its base classes, and
   * evaluates their constructors. If `args` is `static`, it adds only the static members.
   */
  #fill(object: Thing, made: Thing, args: readonly Value[] | "static"): void {
    const { node, scope: outer } = made.code as { node: Class; scope: Scope };
    if (this.#isRecursion(node, object)) return;
    this.#active.push([node, object]);
    const scope: Scope = { source: outer.source, names: new Map([["this", object]]), outer };
    const members = node.body.body.filter((one) => "static" in one && Boolean(one.static) === (args === "static"));
    const methods = members.filter((one) => one.type === "ClassMethod");
    // Methods come first: the constructor of a base often calls one that this class overrides.
    for (const one of methods)
      if (!object.fields.has(nameIn(one.key))) object.fields.set(nameIn(one.key), this.#closure(one, scope));
    const base = this.evaluate(node.superClass, outer);
    if (isThing(base, "class")) this.#fill(object, base, args);
    for (const one of members)
      if (one.type === "ClassProperty" && one.value)
        object.fields.set(nameIn(one.key), this.evaluate(one.value, scope));
    const own = methods.find(({ kind }) => kind === "constructor");
    if (own !== undefined && args !== "static") this.call(this.#closure(own, scope), args, object);
    this.#active.pop();
  }

  #invoke(node: Pick<CallExpression, "callee" | "arguments">, scope: Scope): Value {
    const { callee } = node;
    if (nameIn(callee) === "require") return this.#import(scope.source, nameIn(node.arguments[0]));
    const isMethod = callee.type === "MemberExpression" || callee.type === "OptionalMemberExpression";
    const receiver = isMethod ? this.evaluate(callee.object, scope) : undefined;
    const method = isMethod ? this.#keyOf(callee.property, callee.computed, scope) : "";
    const target = isMethod ? this.#member(receiver, method) : this.evaluate(callee, scope);
    const args = this.#all(node.arguments, scope);
    if (isThing(target, "class")) return this.construct(target, args);
    if (/^Symbol(\.for)?$/.test(textOf(scope.source, callee))) return args[0];
    if (isThing(target, "function")) {
      const result = this.call(target, args, receiver);
      // A middleware such as `validate(schema)` keeps its arguments.
      return isThing(result, "function")
        ? Object.assign(new Thing("function"), { code: result.code, items: args })
        : result;
    }
    if (method === "bind" && !(isThing(receiver) && receiver.name.startsWith("inversify"))) return receiver;
    if (method === "then") return this.call(args[0], [receiver]);
    if (isThing(receiver, "list") && /^(forEach|map)$/.test(method))
      return listOf(receiver.items.map((item) => this.call(args[0], [item])));
    if (isThing(receiver, "list") && method === "push") receiver.items = [...receiver.items, ...args];
    if (isThing(receiver, "list") && method === "concat") return listOf([...receiver.items, ...args.flatMap(itemsOf)]);
    if (isThing(receiver, "list") && /^flat(Map)?$/.test(method))
      return listOf(receiver.items.flatMap((item) => itemsOf(method === "flat" ? item : this.call(args[0], [item]))));
    if (!isThing(target, "external")) return undefined;
    if (WRAPPERS.test(target.name)) return args[0];
    if (target.name === "Object.values" && isThing(args[0])) return listOf([...args[0].fields.values()]);
    if (target.name === "Object.keys" && isThing(args[0])) return listOf([...args[0].fields.keys()]);
    if (target.name === "Object.entries" && isThing(args[0])) return listOf([...args[0].fields].map(listOf));
    const texts = node.arguments.map((one) => textOf(scope.source, one));
    const known = isThing(receiver) ? this.#observer.onCall({ receiver, method, args, texts }) : null;
    if (known !== null) return known;
    // Callbacks of a start take no request: `connect(() => …)`, `once("open", () => …)`.
    for (const arg of args)
      if (isThing(arg, "function") && (arg.code!.node as { params: Node[] }).params.length < 2) this.call(arg, []);
    return Object.assign(new Thing("external", target.name), { items: args, receiver });
  }

  #export(scope: Scope, name: string, value: Value): void {
    (this.load(scope.source.path) as Thing | undefined)?.fields?.set(name, value);
  }

  #declareModule(node: Node, scope: Scope): void {
    const from = "source" in node && node.source ? this.#import(scope.source, nameIn(node.source as Node)) : undefined;
    const named = (name: string) => (name === "default" ? this.defaultOf(from) : this.#member(from, name));
    if (node.type === "ImportDeclaration")
      for (const one of node.specifiers) {
        const name = one.type === "ImportSpecifier" ? nameIn(one.imported) : "default";
        scope.names.set(one.local.name, one.type === "ImportNamespaceSpecifier" ? from : named(name));
      }
    else if (node.type === "ExportAllDeclaration" && isThing(from))
      for (const [name, value] of from.fields) name !== "default" && this.#export(scope, name, value);
    else if (node.type === "ExportNamedDeclaration") {
      this.evaluate(node.declaration, scope);
      const declared =
        node.declaration?.type === "VariableDeclaration" ? node.declaration.declarations : [node.declaration];
      for (const one of declared)
        if (one && "id" in one) this.#export(scope, nameIn(one.id), lookUp(scope, nameIn(one.id)));
      for (const one of node.specifiers) {
        const local = one.type === "ExportSpecifier" ? nameIn(one.local) : null;
        this.#export(
          scope,
          nameIn(one.exported),
          local === null ? from : node.source ? named(local) : lookUp(scope, local),
        );
      }
    }
  }

  #object(members: readonly Node[], scope: Scope): Thing {
    const object = new Thing("object");
    for (const one of members) {
      if (one.type === "SpreadElement") {
        const spread = this.evaluate(one.argument, scope);
        if (isThing(spread)) for (const [key, value] of spread.fields) object.fields.set(key, value);
      } else if (one.type === "TSEnumMember") object.fields.set(nameIn(one.id), this.evaluate(one.initializer, scope));
      else if (one.type === "ObjectMethod") object.fields.set(nameIn(one.key), this.#closure(one, scope));
      else if (one.type === "ObjectProperty")
        object.fields.set(this.#keyOf(one.key, one.computed, scope), this.evaluate(one.value, scope));
    }
    return object;
  }

  #joined(parts: readonly Value[]): string | undefined {
    const texts = parts.map((part) => this.stringOf(part));
    return texts.includes(undefined) ? undefined : texts.join("");
  }

  evaluate(node: Node | null | undefined, scope: Scope): Value {
    if (!node || ++this.#steps > STEPS_MAX) return undefined;
    const of = (part: Node | null | undefined) => this.evaluate(part, scope);
    const declare = (name: string, value: Value) => scope.names.set(name, value).get(name);
    switch (node.type) {
      case "StringLiteral":
      case "NumericLiteral":
      case "BooleanLiteral":
        return node.value;
      case "TemplateLiteral":
        return this.#joined(
          node.quasis.flatMap(({ value, tail }, i) => (tail ? [value.raw] : [value.raw, of(node.expressions[i])])),
        );
      case "BinaryExpression":
        return node.operator === "+" ? this.#joined([of(node.left), of(node.right)]) : undefined;
      case "LogicalExpression": {
        const left = of(node.left);
        const right = of(node.right);
        if (node.operator === "&&") return right;
        return typeof right === "string" ? (this.stringOf(left) ?? right) : (left ?? right);
      }
      case "ConditionalExpression":
        return [of(node.consequent), of(node.alternate)].find((value) => value !== undefined);
      case "ThisExpression":
        return lookUp(scope, "this");
      case "Identifier": {
        const { name } = node;
        if (!/^(process|Object|Promise)$/.test(name)) return lookUp(scope, name);
        return this.#globals.getOrInsertComputed(name, () => new Thing("external", name));
      }
      case "MemberExpression":
      case "OptionalMemberExpression":
        return this.#member(of(node.object), this.#keyOf(node.property, node.computed, scope));
      case "CallExpression":
      case "OptionalCallExpression":
      case "NewExpression":
        return this.#invoke(node, scope);
      case "ImportExpression":
        return this.#import(scope.source, nameIn(node.source));
      case "ArrayExpression":
        return listOf(this.#all(node.elements, scope));
      case "ObjectExpression":
        return this.#object(node.properties, scope);
      case "TSEnumDeclaration":
        return declare(node.id.name, this.#object(node.body.members, scope));
      case "TSInterfaceDeclaration":
      case "TSTypeAliasDeclaration":
        return scope.names.get(node.id.name) ?? declare(node.id.name, schemaOfType(node, scope));
      case "FunctionDeclaration":
      case "FunctionExpression":
      case "ArrowFunctionExpression":
        return this.#closure(node, scope);
      case "ClassDeclaration":
      case "ClassExpression": {
        const made = this.#closure(node, scope);
        declare(nameIn(node.id), made);
        this.#fill(made, made, "static");
        this.#observer.onClass(node, scope);
        return made;
      }
      case "AwaitExpression":
      case "UnaryExpression":
        return of(node.argument);
      case "TSAsExpression":
      case "TSSatisfiesExpression":
      case "TSNonNullExpression":
      case "TSTypeAssertion":
      case "TSInstantiationExpression":
        return of(node.expression);
      case "AssignmentExpression": {
        const value = of(node.right);
        this.#assign(node.left, value, scope);
        return value;
      }
      case "VariableDeclarator":
        return void this.#bind(node.id, of(node.init), scope);
      case "ReturnStatement": {
        const value = of(node.argument);
        return void (value !== undefined && declare("return", value));
      }
      case "ForOfStatement":
        for (const item of itemsOf(of(node.right))) {
          this.#bind(node.left.type === "VariableDeclaration" ? node.left.declarations[0]!.id : node.left, item, scope);
          of(node.body);
        }
        return undefined;
      case "TSImportEqualsDeclaration":
        return declare(node.id.name, this.#import(scope.source, nameIn(childNodes(node.moduleReference)[0])));
      case "TSExportAssignment":
        return void this.#modules.get(scope.source.path)!.fields.set("exports", of(node.expression));
      case "ExportDefaultDeclaration":
        return void this.#export(scope, "default", of(node.declaration));
      case "ImportDeclaration":
      case "ExportAllDeclaration":
      case "ExportNamedDeclaration":
        return void this.#declareModule(node, scope);
      case "Program":
      case "BlockStatement":
        for (const statement of node.body) {
          const one = "declaration" in statement ? statement.declaration : statement;
          if (one?.type === "FunctionDeclaration") declare(nameIn(one.id), of(one));
        }
        for (const statement of node.body) of(statement);
        return undefined;
      default:
        if (/Statement$|^(VariableDeclaration|SequenceExpression|SwitchCase)$/.test(node.type))
          childNodes(node).forEach(of);
        return undefined;
    }
  }
}
