/** Rewrites the files of seeded bugs and known findings after a refactoring. */

import { existsSync, readFileSync, realpathSync } from "node:fs";
import { join, resolve } from "node:path";
import * as Schema from "effect/Schema";
import { isScalar, parseDocument, Scalar } from "yaml";
import { isFailure } from "../../../engine/formats/scenario.ts";
import { type Edit, EditSchema } from "../../../engine/harness/edits/bugs.ts";
import { ONLY_REAL } from "../../../engine/harness/edits/known-findings.ts";
import { canonicalPath, displayPath, isFile } from "../../../os/files.ts";
import { archivedText } from "../../../os/own-files.ts";
import { readText, SourceDocument } from "../../files/document.ts";
import { changedSince, readAtRevision, resolveRevision } from "../../files/git.ts";
import { libraryRoots } from "../../files/project.ts";
import { UsageError } from "../../files/usage-error.ts";
import { filesAt, filesIn } from "../../scenarios/corpus.ts";
import { editedFile } from "../catalogue.ts";
import { carryEdits } from "./carry.ts";
import { whyUnfit } from "./fit.ts";
import { type EditedSource, followMoves } from "./moves.ts";
import { Renames, type Sources } from "./renames.ts";

const REMEDY = "Change `file`, `find` and `replace` by hand, so that the edits make the same change in today's code.";

export interface UpdatedFile {
  readonly file: string;
  /** The new content, or null if the file stays as it is. */
  readonly text: string | null;
  /** A message for each group of edits that has to be updated by hand. */
  readonly problems: readonly string[];
}

/**
 * Carries edits from a revision to the working tree, without writing anything.
 *
 * @param paths files or directories. Empty: the seeded bugs and known findings of the current directory
 */
export function updateEdits(paths: readonly string[], since: string): readonly UpdatedFile[] {
  const files =
    paths.length > 0
      ? filesAt(paths)
      : [
          ...filesIn(join("scenarios", "bugs"), /\.ya?ml$/),
          ...filesIn(join("scenarios", "findings"), /\.(ya?ml|json)$/),
        ];
  if (files.length === 0)
    throw new UsageError("scenarios/bugs and scenarios/findings have no files: name the files to update");
  const renames = new Renames(sourcesSince(since));
  return files.map((file) => updateFile(displayPath(resolve(file)), renames));
}

function sourcesSince(since: string): Sources {
  const revision = resolveRevision(since, "--since", false);
  const changed = [...new Set(changedSince(revision).flatMap(({ file, earlierFile }) => [earlierFile, file]))];
  const after = (file: string) => (isFile(file) ? readFileSync(file, "utf8") : "");
  const earlier = new Map<string, string>();
  const before = (file: string) =>
    earlier.getOrInsertComputed(file, () => (changed.includes(file) ? readAtRevision(revision, file) : after(file)));
  return { changed, before, after };
}

function updateFile(file: string, renames: Renames): UpdatedFile {
  const original = readText(file);
  const document = new SourceDocument(file, original);
  const { value } = document;
  const isTouched = renames.sources.changed.includes(canonicalPath(file));
  const problems: string[] = [];
  let text = original;
  for (const [i, entry] of (Array.isArray(value) ? value : [value]).entries()) {
    // A failure file that serves as a finding has no edits.
    if (entry?.edits === ONLY_REAL || isFailure(entry)) continue;
    const path = Array.isArray(value) ? [i, "edits"] : ["edits"];
    const all = document.decode(Schema.Array(EditSchema), path);
    for (const edits of Map.groupBy(all, (edit) => edit.file).values()) {
      const updated = updateGroup(String(entry.id), edits, renames, isTouched);
      if (typeof updated === "string") {
        const first = [...path, all.indexOf(edits[0]!)];
        problems.push(...document.describe([{ path: first, message: `${updated}\n${REMEDY}` }]));
      } else
        for (const [j, edit] of edits.entries())
          for (const field of ["file", "find", "replace"] as const)
            if (updated[j]![field] !== edit[field])
              text = withText(text, [...path, all.indexOf(edit), field], updated[j]![field]);
    }
  }
  return { file, text: text === original ? null : text, problems };
}

/**
 * Returns the updated edits of one source file, or the reason why they have to be updated by hand.
 *
 * @param isTouched whether the edits may have been updated already. Renaming them twice would undo a swap of two names
 */
function updateGroup(
  id: string,
  edits: readonly Edit[],
  renames: Renames,
  isTouched: boolean,
): readonly Edit[] | string {
  const name = edits[0]!.file;
  const found = editedFile(name, libraryRoots());
  const archived = found === undefined ? undefined : archivedText(found);
  if (archived !== undefined) return whyUnfit(id, edits, archived) ?? edits;
  const source = sourceOf(name, found, renames.sources);
  if (source === undefined)
    return `${id}: there is no file ${name}. If it has moved in an earlier commit, use --since.`;
  const { file } = source;
  const before = renames.sources.before(file);
  const after = renames.sources.after(file);
  const problem = whyUnfit(id, edits, after);
  const mayBeAffected = before !== after || edits.some(({ replace }) => /\b(import|from)\b/.test(replace));
  if (problem === null && (isTouched || !mayBeAffected)) return edits;
  if (whyUnfit(id, edits, before) !== null)
    return problem === null
      ? edits
      : `${problem}\nThe edits do not fit the earlier commit either. --since names another one.`;
  try {
    const moved = followMoves(id, edits, source, renames.sources);
    if (moved !== null) return moved;
    const carried = carryEdits(edits, file, renames);
    if (carried !== null) return whyUnfit(id, carried, after) ?? carried;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  return problem ?? `${id}: its edits still apply to ${name}, but they now refer to other code`;
}

/** Locates the file that edits name. If it was not `found`, it may be one that was deleted since the revision. */
function sourceOf(name: string, found: string | undefined, { changed }: Sources): EditedSource | undefined {
  const roots = libraryRoots()
    .filter(existsSync)
    .map((root) => realpathSync(root));
  const file =
    found === undefined ? changed.find((one) => roots.some((root) => one === join(root, name))) : realpathSync(found);
  return file === undefined ? undefined : { file, root: roots.find((root) => file === join(root, name)) ?? roots[0]! };
}

/** Replaces one text in a YAML or JSON file, and keeps the layout and the comments of the rest. */
function withText(yaml: string, path: readonly (string | number)[], text: string): string {
  const node = parseDocument(yaml).getIn(path, true) as Scalar | undefined;
  // An alias of a whole edit follows its anchor.
  if (node === undefined) return yaml;
  const [start, end] = node.range!;
  const written = yaml.slice(start, end);
  const ending = /\s*$/.exec(written)![0];
  const spellings = [JSON.stringify(text)];
  if (isScalar(node) && node.type === Scalar.PLAIN && /^[\w./-]+$/.test(text)) spellings.unshift(text);
  if (isScalar(node) && node.type === Scalar.QUOTE_SINGLE) spellings.unshift(`'${text.replaceAll("'", "''")}'`);
  if (isScalar(node) && node.type === Scalar.BLOCK_LITERAL) {
    const [header, first = ""] = written.split("\n");
    const indentation = " ".repeat(Math.max(0, first.search(/\S/) - String(node.value).search(/\S/)));
    spellings.unshift(`${header}\n${text.trimEnd().replace(/^(?=.)/gm, indentation)}`);
  }
  // The last line break of `find` and `replace` has no meaning.
  const isRight = (one: string) =>
    String(parseDocument(one).getIn(path)).replace(/\n$/, "") === text.replace(/\n$/, "");
  return spellings.map((one) => yaml.slice(0, start) + one + ending + yaml.slice(end)).find(isRight)!;
}
