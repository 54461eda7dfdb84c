import type { Condition, ResourceList, StringMap, Time } from "../../../../../models/machinery/kinds/index.ts";
import { calendarOf, wallOf } from "../../../../../models/machinery/time.ts";
import { LAST_APPLIED_ANNOTATION } from "../../../../../models/machinery/well-known.ts";
import { quantityText } from "../../http/tables/index.ts";
import { alignColumns } from "../align.ts";

/** The lines of `kubectl describe`, with aligned values (kubectl pkg/describe/describe.go, PrefixWriter). */
export class DescribeWriter {
  readonly #lines: string[] = [];

  /** @param level how far the line is indented, in steps of two spaces */
  line(text: string, level = 0): void {
    this.#lines.push(`${"  ".repeat(level)}${text}`);
  }

  field(name: string, value: unknown, level = 0): void {
    this.line(`${name}:\t${value ?? ""}`, level);
  }

  /** Writes a field, unless its value is undefined or empty. */
  some(name: string, value: unknown, level = 0): void {
    if (value !== undefined && value !== "") this.field(name, value, level);
  }

  /** Writes a field with several values, one per line. */
  list(name: string, values: readonly string[], level = 0): void {
    this.field(name, values[0] ?? "<none>", level);
    for (const value of values.slice(1)) this.line(`\t${value}`, level);
  }

  labels(name: string, labels: StringMap | undefined, level = 0): void {
    const pairs = Object.entries(labels ?? {}).map(([key, value]) => `${key}=${value}`);
    this.list(name, pairs.toSorted(), level);
  }

  annotations(annotations: StringMap | undefined): void {
    const shown = Object.entries(annotations ?? {}).filter(([key]) => key !== LAST_APPLIED_ANNOTATION);
    this.list("Annotations", shown.map(([key, value]) => `${key}: ${value.trim()}`).toSorted());
  }

  conditions(conditions: readonly Condition[] | undefined): void {
    if (conditions === undefined || conditions.length === 0) return;
    const rows = conditions.map(({ type, status, reason }) => [`${type} `, status, reason]);
    this.table("Conditions:", ["Type", "Status", "Reason"], rows);
  }

  /**
   * Writes a title, followed by a table with underlined column headers. Each underline has at least `ruleMin` dashes.
   */
  table(title: string, head: readonly string[], rows: readonly (readonly unknown[])[], ruleMin = 0): void {
    this.line(title);
    const rules = head.map((name) => "-".repeat(Math.max(ruleMin, name.length)));
    for (const row of [head, rules, ...rows]) this.line(row.join("\t"), 1);
  }

  quantities(name: string, list: ResourceList = {}, level = 0): void {
    this.line(`${name}:`, level);
    for (const key of Object.keys(list).toSorted()) this.field(key, quantityText(list[key]), level + 1);
  }

  toString(): string {
    return alignColumns(this.#lines, { cellMin: 0, padding: 2 });
  }
}

const DAYS = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/** Formats a time like `Thu, 01 Jan 2026 00:00:00 +0000`. */
export function dateText(time: Time | undefined): string {
  const wallUs = wallOf(time ?? "");
  if (Number.isNaN(wallUs)) return "<unset>";
  const { year, month, day, hour, minute, second, weekday } = calendarOf(wallUs);
  const two = (number: number) => String(number).padStart(2, "0");
  const clock = [hour, minute, second].map(two).join(":");
  return `${DAYS[weekday]}, ${two(day)} ${MONTHS[month - 1]} ${year} ${clock} +0000`;
}
