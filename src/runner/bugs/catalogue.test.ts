import { expect, test } from "vitest";
import { PROJECT_ROOT } from "../loader/project.ts";
import { patchOf } from "./catalogue.ts";

const document = {
  reject([{ message }]: [{ message: string }]) {
    throw new Error(message);
  },
} as never;

const edit = (find: string) => ({ file: "models/machinery/types/core.ts", find, replace: "" });

test("an edit follows a released file that has moved", () => {
  const { edits } = patchOf("bug U01", [edit("export const CORE")], [PROJECT_ROOT], document);
  expect(edits[0]!.file).toMatch(/\/models\/machinery\/types\/core\.generated\.ts$/);
});

test("an edit whose text is gone is refused by name", () => {
  expect(() => patchOf("bug U01", [edit("no such text")], [PROJECT_ROOT], document)).toThrow(
    /bug U01.*models\/machinery\/types\/core\.ts/,
  );
});
