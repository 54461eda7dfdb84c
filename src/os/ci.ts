import process from "node:process";

/** Whether the variable `CI` says that this is a job of continuous integration. */
export function isInCi(): boolean {
  return !["", "0", "false"].includes(process.env["CI"] ?? "");
}
