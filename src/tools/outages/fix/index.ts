export { componentOf } from "./patches.ts";
export { fixOf, renderFix } from "./report.ts";
export { type Given, search } from "./search.ts";
