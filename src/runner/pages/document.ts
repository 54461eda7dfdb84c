/** The HTML document around the script of a page. */
import { createHash } from "node:crypto";
import { resolve } from "node:path";
import { escapeXml } from "../../engine/reporters/junit.ts";
import { readOwnFile } from "../../os/own-files.ts";
import { PROJECT_ROOT } from "../files/project.ts";
import { bundleScript } from "./script.ts";

export interface DocumentOptions {
  /** The path of a style sheet that follows the common ones. */
  readonly style?: string;
  /** A further directive of the content security policy, such as one that allows workers. */
  readonly policy?: string;
  /** The HTML that the page shows before its script runs. */
  readonly first?: string;
}

/** Returns an HTML file that needs no other file, and may load none. The script finds `content` as {@link PAGE_DATA}. */
export function renderDocument(title: string, script: string, content: object, options: DocumentOptions = {}): string {
  const sheets = [
    "src/runner/web/app/style.css",
    "src/runner/web/app/run.css",
    ...(options.style ? [options.style] : []),
  ];
  const style = sheets.map((sheet) => readOwnFile(sheet)).join("");
  const data = JSON.stringify(content).replace(/</g, "\\u003c");
  const hashOf = (text: string) => `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
  const policy = `default-src 'none'; script-src ${hashOf(script)}; style-src ${hashOf(style)}; ${options.policy ?? ""}`;
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width">
<title>${escapeXml(title)}</title>
<style>${style}</style>
<div id="app">${options.first ?? ""}</div>
<script type="application/json" id="data">${data}</script>
<script>${script}</script>
</html>
`;
}

/** The expression by which the script of a page reads the page's content. */
export const PAGE_DATA = 'JSON.parse(document.getElementById("data").textContent)';

/** Returns the quoted specifier by which a script imports a file. A relative path starts at seatrial's own folder. */
export function specifierOf(path: string): string {
  return JSON.stringify(resolve(PROJECT_ROOT, path));
}

/** Bundles a script that passes the page's content to the function `start` of a module. */
export function bundleViewer(path: string, start: string): Promise<string> {
  return bundleScript(`import { ${start} } from ${specifierOf(path)}; ${start}(${PAGE_DATA});`);
}
