/**
 * Aligns tab-terminated cells into columns. A column is as wide as its widest cell among the adjacent lines that have
 * that column. The text after a line's last tab belongs to no column (Go's text/tabwriter).
 */
export function alignColumns(
  lines: readonly string[],
  { cellMin, padding }: { cellMin: number; padding: number },
): string {
  const cells = lines.map((line) => line.split("\t"));
  const widths: number[][] = cells.map(() => []);
  const align = (from: number, to: number, column: number): void => {
    for (let start = from; start < to; start++) {
      if (cells[start]!.length - 1 <= column) continue;
      let end = start;
      let width = cellMin;
      while (end < to && cells[end]!.length - 1 > column) {
        width = Math.max(width, cells[end]![column]!.length + padding);
        end++;
      }
      for (let line = start; line < end; line++) widths[line]![column] = width;
      align(start, end, column + 1);
      start = end - 1;
    }
  };
  align(0, cells.length, 0);
  return cells.map((row, i) => row.map((cell, j) => cell.padEnd(widths[i]![j] ?? 0)).join("")).join("\n");
}
