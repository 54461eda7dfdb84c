import { simulate } from "seatrial";

const program = new URL("./member.mjs", import.meta.url);

simulate("library", { program, library: true, nodes: 3, durable: true, properties: [] });
