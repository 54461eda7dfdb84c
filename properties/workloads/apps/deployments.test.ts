import { expect, test } from "vitest";
import type { ReplicaSet } from "../../../models/machinery/kinds/index.ts";
import { REVISION_ANNOTATION } from "../../../models/machinery/well-known.ts";
import { revisionOf } from "./deployments.ts";

test("a malformed revision counts as 0", () => {
  const set = (text: string) =>
    ({ metadata: { annotations: { [REVISION_ANNOTATION]: text } } }) as unknown as ReplicaSet;
  expect(["7", "many", "1.5", "0x1", ""].map(set).map(revisionOf)).toEqual([7, 0, 0, 0, 0]);
});
