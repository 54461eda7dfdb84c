/**
 * Eagerly imports the two large parts of seatrial that `simulate` may need: the support for programs and for operators.
 * A checkout and bundlers use this module, because they cannot load a module synchronously. In a package, Node.js gets
 * products-on-demand.ts instead (see `imports` in package.json).
 */
import * as operators from "../kubernetes/operators/index.ts";
import * as programs from "../programs/index.ts";

export const loadPrograms = (): typeof programs => programs;
export const loadOperators = (): typeof operators => operators;
