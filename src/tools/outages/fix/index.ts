export { kustomizeComponent } from "./patches.ts";
export { renderFix, summarizeFix } from "./report.ts";
export { type FixSearchInput, searchForFix } from "./search.ts";
