export { deepEqual } from "../kernel/equality.ts";
