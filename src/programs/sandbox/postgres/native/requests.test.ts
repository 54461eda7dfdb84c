import { expect, test } from "vitest";
import { buildMessage, joinMessages } from "../protocol.ts";
import { Inbox } from "./requests.ts";

test.each([
  ["UPDATE stock SET count = 0", true],
  ["SELECT reserve(1)", true],
  ["SELECT id, name FROM limits.reset_session('a')", true],
  ['SELECT count(*), "Reserve"(id) FROM orders', true],
  ["WITH taken AS (SELECT take_job()) SELECT 1 FROM taken", true],
  ["SELECT count(*) FROM orders WHERE id IN (1, 2) AND (total > (3))", false],
  ["BEGIN; SELECT reserve(1)", false],
])("%s writes in a transaction of its own: %s", (sql, writes) => {
  const inbox = new Inbox();
  inbox.add(joinMessages([buildMessage("Q", sql)]));
  expect(inbox.take(false).writes).toBe(writes);
});
