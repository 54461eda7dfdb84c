import { expect, test } from "vitest";
import { CLIENT_NOTES as STORE_CLIENT_NOTES } from "../../../../models/client/notes.ts";
import { CLIENT_NOTES as API_CLIENT_NOTES } from "../../../../models/machinery/client/notes.ts";
import { DNS_NOTES, TRAFFIC_CLIENT_NOTES } from "../../../../models/network/notes.ts";
import { RAFT_NOTES } from "../../../../models/raft/notes.ts";
import { componentsOfRules } from "./components.ts";

test.each([
  ["raft", RAFT_NOTES],
  ["network", [...DNS_NOTES, ...TRAFFIC_CLIENT_NOTES]],
  ["machinery", API_CLIENT_NOTES],
  ["client", STORE_CLIENT_NOTES],
  ["vote", ["vote/counted"]],
])("all rules of the model %s belong to it", (component, rules) => {
  expect(new Set(rules.map(componentsOfRules("suite", rules)))).toEqual(new Set([component]));
});
