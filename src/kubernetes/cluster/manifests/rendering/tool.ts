import { spawnSync } from "node:child_process";
import { devNull } from "node:os";
import process from "node:process";
import { JSON_CHARACTERS_MAX } from "../documents.ts";

export type ToolResult =
  | { readonly kind: "rendered"; readonly text: string }
  | { readonly kind: "failed"; readonly message: string }
  | { readonly kind: "missing" };

/** The time limit for a rendering tool. It is generous because a kustomization may clone a repository. */
const TIMEOUT_MS = 5 * 60_000;

/** Runs a program from the PATH that writes manifests. It gets no kubeconfig, so no cluster can affect the result. */
export function runTool(program: string, args: readonly string[]): ToolResult {
  const { error, status, signal, stdout, stderr } = spawnSync(program, args, {
    encoding: "utf8",
    env: { ...process.env, KUBECONFIG: devNull },
    stdio: ["ignore", "pipe", "pipe"],
    maxBuffer: JSON_CHARACTERS_MAX,
    timeout: TIMEOUT_MS,
  });
  if ((error as NodeJS.ErrnoException | undefined)?.code === "ENOENT") return { kind: "missing" };
  if (error !== undefined) return { kind: "failed", message: error.message };
  if (status === 0) return { kind: "rendered", text: stdout };
  const lines = stderr.split(/\r?\n/).filter((line) => !/^(\s*$|(# )?warning\b|Use --debug)/i.test(line));
  return { kind: "failed", message: lines.join(" ").replace(/^error: /i, "") || `it ended with ${signal ?? status}` };
}
