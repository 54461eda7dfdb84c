export { displayName } from "../../cluster/driver/names.ts";
