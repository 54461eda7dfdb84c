// Bodies for routes whose code shows none, from the table that the path names.
import { type Body, sampleOf } from "./bodies.ts";
import type { Project } from "./project.ts";
import type { Route } from "./route.ts";

const TABLE = /create\s+table\s+(?:if\s+not\s+exists\s+)?(?:"?\w+"?\.)?"?(\w+)"?\s*\((.*?)\)\s*;/gis;
const NO_COLUMN = /^(constraint|primary|foreign|unique|check|id|(created|updated)_?at)$/i;

/**
 * Normalizes a table or resource name, so that `Category` matches `categories`, and `BlogPost` matches `blog-posts`.
 */
const stemOf = (name: string) => name.toLowerCase().replace(/[-_]|(ies|y|e?s|e)$/g, "");

/**
 * Derives a request body from SQL column definitions. Uses the NOT NULL columns that have no default or, if there are
 * none, all columns without a default.
 */
function bodyOfColumns(definitions: string): Body {
  const columns = definitions.split(/,(?![^(]*\))/).flatMap((definition) => {
    const [, name, type = ""] = /^\s*"?(\w+)"?\s+(.*)/s.exec(definition) ?? [];
    return name === undefined || NO_COLUMN.test(name) || /default|serial|generated/i.test(type) ? [] : [{ name, type }];
  });
  const required = columns.filter(({ type }) => /not\s+null/i.test(type));
  const hintsOf = (type: string) =>
    /^\S*/
      .exec(type)![0]
      .replace(/text|\w*char/i, "string")
      .replace(/timestamp/i, "date")
      .replace(/\w+int|real/i, "int");
  return new Map(
    (required.length > 0 ? required : columns).map(({ name, type }) => [name, sampleOf(name, hintsOf(type))]),
  );
}

export function withTableBodies(project: Project, routes: readonly Route[]): readonly Route[] {
  const sql = project.find(/\.sql$/).map((path) => project.text(path).replace(/--.*/g, ""));
  const tables = new Map([...sql.join("\n").matchAll(TABLE)].map(([, name, columns]) => [stemOf(name!), columns!]));
  return routes.map((route) => {
    const name = /([\w-]+)(\/(:\w+|create|add|new))?$/.exec(route.path)?.[1] ?? "";
    const columns = tables.get(stemOf(name));
    const lacksBody = !route.body && /^(POST|PUT|PATCH)$/.test(route.method);
    return lacksBody && columns !== undefined ? { ...route, body: bodyOfColumns(columns) } : route;
  });
}
