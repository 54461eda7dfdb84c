import { expect, test } from "vitest";
import { jsonPatch } from "./json-patch.ts";

test.each([
  // RFC 6902, appendix A
  [{ foo: "bar" }, [{ op: "add", path: "/baz", value: "qux" }], { foo: "bar", baz: "qux" }],
  [{ foo: ["bar", "baz"] }, [{ op: "add", path: "/foo/1", value: "qux" }], { foo: ["bar", "qux", "baz"] }],
  [{ baz: "qux", foo: "bar" }, [{ op: "remove", path: "/baz" }], { foo: "bar" }],
  [{ foo: ["bar", "qux", "baz"] }, [{ op: "remove", path: "/foo/1" }], { foo: ["bar", "baz"] }],
  [{ baz: "qux", foo: "bar" }, [{ op: "replace", path: "/baz", value: "boo" }], { baz: "boo", foo: "bar" }],
  [
    { foo: { bar: "baz", waldo: "fred" }, qux: { corge: "grault" } },
    [{ op: "move", from: "/foo/waldo", path: "/qux/thud" }],
    { foo: { bar: "baz" }, qux: { corge: "grault", thud: "fred" } },
  ],
  [
    { foo: ["all", "grass", "cows", "eat"] },
    [{ op: "move", from: "/foo/1", path: "/foo/3" }],
    { foo: ["all", "cows", "eat", "grass"] },
  ],
  [{ baz: "qux" }, [{ op: "test", path: "/baz", value: "bar" }], undefined],
  [{ foo: "bar" }, [{ op: "add", path: "/baz/bat", value: "qux" }], undefined],
  [{ "/": 9, "~1": 10 }, [{ op: "test", path: "/~01", value: 10 }], { "/": 9, "~1": 10 }],
  [{ foo: ["bar"] }, [{ op: "add", path: "/foo/-", value: ["abc", "def"] }], { foo: ["bar", ["abc", "def"]] }],
  [{ a: { b: 1 } }, [{ op: "copy", from: "/a", path: "/c" }], { a: { b: 1 }, c: { b: 1 } }],
  // Operations that cannot be applied undo those before them.
  [
    { a: 1 },
    [
      { op: "add", path: "/b", value: 2 },
      { op: "remove", path: "/c" },
    ],
    undefined,
  ],
  [{ a: 1 }, [{ op: "replace", path: "/b", value: 2 }], { a: 1, b: 2 }],
  [{ a: 1 }, [{ op: "replace", path: "/b/c", value: 2 }], undefined],
  [{ a: [1] }, [{ op: "add", path: "/a/2", value: 3 }], undefined],
  [{ a: 1 }, { a: 2 }, undefined],
])("%j with %j is %j", (target, patch, expected) => {
  expect(jsonPatch(target, patch)).toEqual(expected);
});
