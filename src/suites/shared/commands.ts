// Suites of users may import it from here.
export { COMMANDS } from "../../../properties/store/commands.ts";
