/** Pure functions that read what Go programs print: log entries, panics and assertions. */
export { type AssertionHit, parseAssertionLine } from "./assertion-line.ts";
export { describeEntry, describeHit, describeItem, describePanic } from "./describe.ts";
export { type LogEntry, parseLogLine } from "./log-line.ts";
export { findPanic, type OutputItem, readOutput } from "./read.ts";
