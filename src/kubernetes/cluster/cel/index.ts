export { EXPRESSIONS } from "./admission/expressions.ts";
export { compileSelector } from "./devices.ts";
export { checkRules } from "./rules/definition.ts";
export { validateByRules } from "./rules/validate.ts";
