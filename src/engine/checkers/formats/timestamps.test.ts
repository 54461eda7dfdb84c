import { expect, test } from "vitest";
import { TimestampReader } from "./timestamps.ts";

test("dates count in nanoseconds, whatever their zone, month and year", () => {
  const dates = [
    "1999-12-31T23:59:59.999999999Z",
    "2000-02-29 12:00:00,5Z",
    "2000-03-01T00:00:00+02:00",
    "2026-05-02T10:11:12.101-0330",
  ];
  const clock = new TimestampReader();
  clock.at("1970-01-01T00:00:00Z");
  const milliseconds = dates.map((date) => clock.at(date)! / 1e6);
  expect(milliseconds).toEqual([
    Date.UTC(2000, 0, 1) - 0.000001,
    Date.UTC(2000, 1, 29, 12, 0, 0, 500),
    Date.UTC(2000, 1, 29, 22),
    Date.UTC(2026, 4, 2, 13, 41, 12, 101),
  ]);
});

test("dates without a zone are comparable only with each other", () => {
  const clock = new TimestampReader();
  const dates = ["2000-02-29 12:00:00", "2000-02-29T12:00:01", "2000-02-29T12:00:01Z"];
  expect(dates.map((date) => clock.at(date))).toEqual([0, 1e9, null]);
});

test("numbers keep their differences, and other values are no times", () => {
  const clock = new TimestampReader();
  const times = ["\u00001789442762673427901", "\u00001789442762673427903"];
  expect(times.map((time) => clock.at(time))).toEqual([0, 2]);
  expect([null, "soon", {}, "2026-05-02"].map((value) => clock.at(value))).toEqual([null, null, null, null]);
});
