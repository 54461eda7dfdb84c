/** Replaces products.ts in a package: it loads each product at its first use, and `simulate` stays synchronous. */
import { createRequire } from "node:module";
import type * as products from "./products.ts";

const require = createRequire(import.meta.url);

export const loadPrograms: typeof products.loadPrograms = () => require("../programs/index.js");
export const loadOperators: typeof products.loadOperators = () => require("../kubernetes/operators/index.js");
