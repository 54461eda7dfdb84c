import { expect, test } from "vitest";
import { argsWithoutSecrets, commandLinesIn } from "./readme.ts";

test.each([
  ["kvctl --id a --port 1 get x\n./kv --port 1", ["--port 1"]],
  ["./kv bootstrap --port 1\n./kv join --port 2", ["bootstrap --port 1", "join --port 2"]],
  ["./kv\ngo run . --id a --port 1", ["--id a --port 1"]],
  ["./kv\nkvctl --id a --port 1 get x", []],
  ["kvctl --id a --port 1 get x\n./kv serve", ["serve"]],
  ["go run main.go --id a --port 1\n./kv get foo", ["--id a --port 1"]],
  ["go run . --id a --port 1\nkv --id b --port 2\n./kv version", ["--id a --port 1", "--id b --port 2"]],
  ["./kv\ngo run client.go --id a --port 1", []],
])("the commands that start a server are told from those of its clients: %j", (readme, expected) => {
  expect(commandLinesIn(readme, ["kv"], ["id", "port"]).map((args) => args.join(" "))).toEqual(expected);
});

test.each([
  ["--password hunter2 -api-token=abc -id 1", "--password * -api-token=* -id 1"],
  ["--db=postgres://u:hunter2@db/x redis://:hunter2@cache", "--db=postgres://db/x redis://cache"],
  ["--private --tls-key test.key --token=abc data", "--private --tls-key test.key --token=* data"],
  ["-dsn postgres://u:p@db/x -db root:hunter2@tcp(db)/x", "-dsn postgres://db/x -db tcp(db)/x"],
  ["--private-addr :7000 --max-keys 1000000 -dsn a.db", "--private-addr :7000 --max-keys 1000000 -dsn a.db"],
])("the command line %s loses its secrets", (given, expected) => {
  const args = argsWithoutSecrets(given.split(" "), (value) => value === "test.key");
  expect(args.join(" ").replace(/made-up-secret\S+/g, "*")).toBe(expected);
});

test.each([
  "-dsn ./a.db?_auth_pass=hunter2",
  "-dsn sqlserver://db;user=sa;password=hunter2",
  "-dsn postgres://u:a/hunter2@db/x",
  "-dsn root@tcp(db)/x?password=hunter2",
  "-db root:hunter2@/x",
  "-db root:hunter2@tcp6(db)/x",
])("the data source in %s loses its password", (given) => {
  expect(argsWithoutSecrets(given.split(" "), () => false).join()).not.toContain("hunter2");
});
