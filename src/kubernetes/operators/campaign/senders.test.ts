import { expect, test } from "vitest";
import type { GoFrame } from "../../../programs/sandbox/go/output/stack.ts";
import { describeSite } from "./senders.ts";

const frame = (name: string, line: number) =>
  ({ function: `example.com/m/pkg.${name}`, file: "a.go", line }) as GoFrame;

test.each(["(*C).taint.func1", "(*C).evaluate.(*C).taint.func2"])(
  "the place of a write in the closure %s has its caller and its reconciler",
  (closure) => {
    const callers = [frame("(*C).taint", 2), frame("(*C).evaluate", 3), frame("(*Nodes).Reconcile", 4)];
    expect(describeSite({ verb: "patch", resource: "nodes", key: "a" }, [frame(closure, 1), ...callers])).toBe(
      '"patch nodes" in a.go:1, called from a.go:3, in pkg.(*Nodes).Reconcile',
    );
  },
);
