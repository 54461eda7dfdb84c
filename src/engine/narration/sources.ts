/** A part of a source up to the next semicolon outside quotation marks. */
const PART = /(?:"[^"]*"|[^;])+/g;
const ISSUE = /\b(?:etcd|kubernetes)#\d/;

/**
 * Returns the source of a property as the report of a violation cites it, or undefined if there is nothing to cite.
 * Upstream issues are left out, because readers take them for the cause. Only a known finding has evidence for that.
 */
export function citedSourceOf(property: { readonly source?: string | undefined } | undefined): string | undefined {
  const parts = property?.source?.match(PART) ?? [];
  const cited = parts.filter((part) => !ISSUE.test(part));
  return cited.length === 0 ? undefined : cited.join(";").trim();
}
