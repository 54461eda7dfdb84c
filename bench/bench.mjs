#!/usr/bin/env node
// Lets Node read TypeScript, then runs the benchmarks.
import { acceptOwnSources } from "../src/runner/loader/hooks/typescript.mjs";

acceptOwnSources();
await import("./main.ts");
