// @ts-nocheck
// Puts a call of `$$tick` at the start of every function and loop body of a bundle, so that the simulator gets control back from a
// step that does not return (see watchdog.ts). A timeout of node:vm would start a thread for each step, which costs more than the
// step itself, and it would leave no stack.
import { parse } from "@babel/parser";
import { decode, encode } from "@jridgewell/sourcemap-codec";

const LOOPS = new Set(["WhileStatement", "DoWhileStatement", "ForStatement", "ForInStatement", "ForOfStatement"]);
const FUNCTIONS = new Set([
  ..."FunctionDeclaration FunctionExpression ArrowFunctionExpression".split(" "),
  ..."ObjectMethod ClassMethod ClassPrivateMethod".split(" "),
]);
const MAP_COMMENT = "//# sourceMappingURL=data:application/json;base64,";

/**
 * The script with its calls, and with `$import` for each `import()`: a realm has no loader of modules. Lines keep their numbers,
 * and the source map at the end of the script gets the new columns.
 *
 * It also tells each module which file it is: the bundler's `$$meta` becomes a call with the path, and in the main file
 * `require.main` is the module that it is compared with.
 *
 * @param {string} script
 * @param {(source: string) => { path: string, isMain: boolean }} locate a source of the map, as the program sees it
 * @returns {string}
 */
export function instrument(script, locate) {
  const mapStart = script.lastIndexOf(MAP_COMMENT) + MAP_COMMENT.length;
  const [encoded] = /^[\w+/=]*/.exec(script.slice(mapStart));
  const map = JSON.parse(Buffer.from(encoded, "base64").toString());
  const code = script.slice(0, mapStart);
  const tail = script.slice(mapStart + encoded.length);
  const lines = decode(map.mappings);
  const fileAt = ({ line, column }) => {
    const segments = lines[line - 1] ?? [];
    const [, source] = segments.findLast(([from]) => from <= column) ?? segments[0] ?? [];
    return locate(map.sources[source] ?? "");
  };
  const insertions = findInsertions(parse(code + tail, { attachComment: false, errorRecovery: true }).program, fileAt);
  const mappings = encode(shiftColumns(lines, insertions));
  const parts = insertions.map(({ at, text }, i) => code.slice(insertions[i - 1]?.at.index ?? 0, at.index) + text);
  const rest = code.slice(insertions.at(-1)?.at.index ?? 0);
  return parts.join("") + rest + Buffer.from(JSON.stringify({ ...map, mappings })).toString("base64") + tail;
}

/** Texts with their positions, in the order of the script. Each call has a number; an outer loop has a lower one than those in it. */
function findInsertions(program, fileAt) {
  const insertions = [];
  let sites = 0;
  const insert = (at, text) => void insertions.push({ at, text });

  /** Returns what has to follow the body. */
  function openBody({ type, body }) {
    const tick = `$$tick(${sites++})`;
    if (body.type !== "BlockStatement") {
      insert(body.loc.start, LOOPS.has(type) ? `{${tick};` : `(${tick},`);
      return LOOPS.has(type) ? "}" : ")";
    }
    const { line, column, index } = body.loc.start;
    // A directive counts only at the very start.
    insert(body.directives.at(-1)?.loc.end ?? { line, column: column + 1, index: index + 1 }, `${tick};`);
    return "";
  }

  function tellFile(node) {
    if (node.type === "Identifier" && node.name === "$$meta") {
      const { path, isMain } = fileAt(node.loc.start);
      insert(node.loc.end, `(${JSON.stringify(path)},${isMain})`);
    }
    if (node.type !== "BinaryExpression") return;
    const [main, other] = isRequireMain(node.left) ? [node.left, node.right] : [node.right, node.left];
    if (!isRequireMain(main) || !/^module\d*$/.test(other.name) || !fileAt(main.loc.start).isMain) return;
    insert(main.loc.start, "(");
    insert(main.loc.end, `,${other.name})`);
  }

  function visit(node) {
    tellFile(node);
    const isFunction = FUNCTIONS.has(node.type);
    if (node.type === "Import") insert(node.loc.start, "$");
    const closing = LOOPS.has(node.type) || (isFunction && !isTrivial(node.body)) ? openBody(node) : "";
    for (const key in node) {
      const value = node[key];
      if (Array.isArray(value)) {
        for (const child of value) if (child?.type !== undefined) visit(child);
      } else if (value?.type !== undefined) visit(value);
    }
    if (closing !== "") insert(node.body.loc.end, closing);
  }

  visit(program);
  return insertions.sort((left, right) => left.at.index - right.at.index);
}

function isRequireMain({ type, object, property }) {
  return type === "MemberExpression" && /^(__)?require$/.test(object.name) && property.name === "main";
}

/** A body that calls nothing. */
function isTrivial({ type, body }) {
  return type === "Identifier" || (type === "BlockStatement" && body.length === 0);
}

function shiftColumns(lines, insertions) {
  let next = 0;
  for (const [i, segments] of lines.entries()) {
    while (next < insertions.length && insertions[next].at.line <= i) next++;
    let shift = 0;
    for (const segment of segments) {
      while (insertions[next]?.at.line === i + 1 && insertions[next].at.column <= segment[0])
        shift += insertions[next++].text.length;
      segment[0] += shift;
    }
  }
  return lines;
}
