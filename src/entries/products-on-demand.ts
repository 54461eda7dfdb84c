/**
 * Loads the support for programs and for operators at first use, with `require`, so that `simulate` stays synchronous.
 * In the published package, this module replaces products.ts, which imports both eagerly.
 */

import { createRequire } from "node:module";
import { extname } from "node:path";
import type * as products from "./products.ts";

const require = createRequire(import.meta.url);
const load = (module: string) => require(module + extname(import.meta.url));

export const loadPrograms: typeof products.loadPrograms = () => load("../programs/index");
export const loadOperators: typeof products.loadOperators = () => load("../kubernetes/operators/index");
