import { expect, test } from "vitest";
import { OPCODE } from "./binary.ts";
import { shortenForwardJumps } from "./jumps.ts";

const { block, end, br, brTable, localGet, localSet, i32Const, f64Const } = OPCODE;
const jump = (target: number, ...depth: number[]) => [i32Const, target, localSet, 0, br, ...depth];
const inIf = (code: number[]) => [OPCODE.if, 0x40, ...code, end];

/** The loop of a function with three basic blocks, of which the last is empty. */
function loopOf(first: number[], second: number[] = []) {
  const dispatch = [block, 0x40, block, 0x40, block, 0x40, localGet, 0, brTable, 2, 0, 1, 2];
  return Buffer.from([...dispatch, end, ...first, end, ...second, end, end]);
}

test.each([
  ["a forward jump leaves its block", loopOf(jump(2, 2)), loopOf(jump(2, 1))],
  ["a conditional one leaves its if, too", loopOf(inIf(jump(1, 3))), loopOf(inIf(jump(1, 1)))],
  ["a long number keeps its length", loopOf(jump(2, 0x82, 0)), loopOf(jump(2, 0x81, 0))],
  ["a backward jump stays", loopOf([], inIf(jump(1, 2))), null],
  ["a constant that looks like a jump stays", loopOf([f64Const, ...jump(2, 2), 0, 0]), null],
  ["a jump behind an unknown instruction stays", loopOf([0xfd, ...jump(2, 2)]), null],
])("%s", (_name, code, expected) => {
  const changed = Buffer.from(code);
  shortenForwardJumps(changed, 0);
  expect(changed).toEqual(expected ?? code);
});
