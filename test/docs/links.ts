/** Checks the links of Markdown files. */
import { posix } from "node:path";
import { anchors, linkTargets, type Page } from "./markdown.ts";

/** Lists the links that lead to none of `paths`, or to an anchor that their page lacks. */
export function deadLinks(pages: readonly Page[], paths: readonly string[]): string[] {
  const existing = new Set(paths);
  const anchorsByPath = new Map(pages.map((page) => [page.path, anchors(page)]));
  return pages.flatMap((page) =>
    linkTargets(page).flatMap((target) => {
      const [file = "", anchor] = target.split("#");
      const path = file === "" ? page.path : posix.join(posix.dirname(page.path), file).replace(/\/$/, "");
      const isAlive = existing.has(path) && (anchor === undefined || anchorsByPath.get(path)?.includes(anchor));
      return isAlive ? [] : [`${page.path}: ${target}`];
    }),
  );
}

/**
 * The same for the package. A link may lead into the folders that the package has as archives, unless it leads from
 * the manual to a README. The README and
 * ARCHITECTURE.md are read in a checkout, and may link to any code.
 */
export function deadPackageLinks(pages: readonly Page[], paths: readonly string[]): string[] {
  const isArchived = (link: string) => {
    const [page = "", target = ""] = link.split(": ");
    if (page.startsWith("docs/") && target.includes("README.md")) return false;
    return /^(models|properties|scenarios|src|upstream\/findings)\//.test(posix.join(posix.dirname(page), target));
  };
  return deadLinks(pages, paths).filter(
    (link) => !isArchived(link) && !/^(README|ARCHITECTURE)\.md: (?!.*(\.md|#))/.test(link),
  );
}

/** Selects the paths that `npm pack` includes, given the field `files` of package.json. */
export function packedPaths(paths: readonly string[], files: readonly string[]): string[] {
  const rules = ["README.md", "LICENSE", "package.json", ...files].map((pattern) => {
    const source = pattern
      .replace(/^!/, "")
      .replace(/\*\*\/|\*|\./g, (token) => ({ "**/": "(.*/)?", "*": "[^/]*", ".": "\\." })[token]!);
    return { isIncluded: !pattern.startsWith("!"), pattern: new RegExp(`^${source}(/|$)`) };
  });
  return paths.filter((path) => rules.findLast(({ pattern }) => pattern.test(path))?.isIncluded === true);
}
