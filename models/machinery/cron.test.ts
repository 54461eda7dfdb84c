import { expect, test } from "vitest";
import { parseCron } from "./cron.ts";

// The API server's tests have the common errors, and the CronJob controller's the times.
test.each([
  ["@every 1.5m", { everyUs: 90_000_000 }],
  ["@every 2.9s", { everyUs: 2_000_000 }],
  ["@every 0", { everyUs: 1_000_000 }],
  ["@every -1h", { everyUs: 1_000_000 }],
  ["@weekly", { minutes: [0], hours: [0], weekdays: [0], anyDay: true, anyWeekday: false }],
  ["50/5,+3,,3 1-5/2 */1 JAN-feb */2", { minutes: [3, 50, 55], hours: [1, 3, 5], months: [1, 2], anyDay: true }],
  ["* * 1,? * */2", { anyDay: true, anyWeekday: false, weekdays: [0, 2, 4, 6] }],
])("%s", (text, schedule) => {
  expect(parseCron(text)).toMatchObject(schedule);
});

test.each([
  ["", "empty spec string"],
  ["@every 5", 'failed to parse duration @every 5: time: missing unit in duration "5"'],
  ["*/-2 * * * *", "negative number (-2) not allowed: -2"],
  ["constructor", "expected exactly 5 fields, found 1: [constructor]"],
])("%j is refused with the message of the real parser", (text, message) => {
  expect(parseCron(text)).toBe(message);
});
