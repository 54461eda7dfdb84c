/** `run --pull-request` in a Git repository, for machines and for a program. */
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { inProcess } from "../../../test/cli.ts";
import { Repository } from "../../../test/repository.ts";

const PROGRAM = fileURLToPath(new URL("../seatrial.mjs", import.meta.url));

const STOCK = `
export const stock = defineMachine({
  state: { items: 0, sold: 0, bought: 0 },
  request(turn, { kind }, id) {
    if (kind === "sell") {
      turn.state.items -= 1;
      turn.state.sold += 1;
    } else {
      turn.state.items += 1;
      turn.state.bought += 1;
    }
    turn.reply(id, { kind: "ok" });
  },
});
`;
const CONDITIONS = "export const addsUp = ({ state }) => state.items === state.bought - state.sold;\n";
const SIMULATION = `
simulate("shop", {
  machine: stock,
  processes: ["a"],
  faults: ["kill", "pause"],
  request: (n) => ({ kind: n % 2 === 0 ? "buy" : "sell", n }),
  properties: [
    always("adds up", (nodes) => nodes.every(addsUp)),
    always("never negative", (nodes) => nodes.every(({ state }) => state.sold >= 0)),
  ],
});
`;
const API = 'import { always, defineMachine, simulate } from "seatrial";\n';
const FILES = {
  "stock.mjs": API + STOCK,
  "conditions.mjs": CONDITIONS,
  "shop.mjs": `${API}import { stock } from "./stock.mjs";\nimport { addsUp } from "./conditions.mjs";${SIMULATION}`,
};
const BUG = ["turn.state.items -= 1;", ""] as const;
const SLIP = ["state.items ===", "state.items >="] as const;

let repository: Repository;
/** The folder in which commands run. */
let cwd: string;

beforeEach(() => {
  repository = new Repository();
  cwd = repository.top;
  vi.stubEnv("XDG_CACHE_HOME", repository.at("reports"));
  repository.commit(FILES);
});

afterEach(() => {
  vi.unstubAllEnvs();
  repository.remove();
});

const read = (file: string) => readFileSync(repository.at(file), "utf8");

function edit(file: string, ...edits: readonly (readonly [string, string])[]) {
  for (const [old, fresh] of edits) {
    expect(read(file)).toContain(old);
    repository.write({ [file]: read(file).replaceAll(old, fresh) });
  }
}

function seatrial(...args: readonly string[]) {
  const how = { cwd, encoding: "utf8", env: { ...process.env, CI: "1", NO_COLOR: "1" } } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, [PROGRAM, ...args], how);
  return { status, stdout, text: (stdout + stderr).replace(/\s+/g, " ") };
}

function review(status: number, file = "shop.mjs", ...options: readonly string[]) {
  const size = ["--runs", "12", "--workers", "1", "--no-shrink"];
  const output = seatrial("run", file, ...size, "--base", "HEAD", "--pull-request", ...options);
  expect(output.status, output.text).toBe(status);
  return { ...output, comments: output.stdout.match(/(?:\/\/|#) seatrial accepts: .*/g) ?? [] };
}

test("the base's test shows a bug that a slip hides, and a comment accepts the change only once", () => {
  edit("stock.mjs", BUG);
  edit("conditions.mjs", SLIP);
  const { stdout, comments } = review(1, "shop.mjs", "--junit", "reports/junit.xml");
  expect(comments).toEqual(['// seatrial accepts: shop changes the property "adds up"']);
  expect(read("reports/junit.xml")).toMatch(/<failure .*type="shop\/adds-up"/);
  expect(read("reports/last-run.md")).toContain(comments[0]);
  const replayed = seatrial(.../^Replay: .* (replay .*)/m.exec(stdout)![1]!.split(" "));
  expect(replayed.status, replayed.text).toBe(1);
  expect(replayed.text).toContain("its run is the same");

  repository.write({ "shop.mjs": `${comments[0]}\n${read("shop.mjs")}` });
  expect(review(0).text).toContain("with 1 accepted change of the test");
  repository.commit();
  repository.write({ "copy.mjs": read("shop.mjs") });
  edit("conditions.mjs", ["state.items >=", "state.items + 1 >="]);
  expect(review(3).text).toContain('"adds up": its condition has another text');
});

test("a slip without a bug is named: a lost property, fault or kind of request", () => {
  edit(
    "shop.mjs",
    [
      '"never negative", (nodes) => nodes.every(({ state }) => state.sold >= 0)',
      '"few", ([a]) => !(a?.state.bought > 999)',
    ],
    ['"kill", ', ""],
    ['n % 2 === 0 ? "buy" : "sell"', 'n % 2 === 0 ? "buy" : "sel"'],
  );
  expect(review(3).comments.map((comment) => comment.split("accepts: ")[1])).toEqual([
    'shop no longer has the property "never negative"',
    "shop no longer injects the fault kill",
    'the test no longer executes a branch of `if (kind === "sell") {` in stock.mjs',
  ]);
});

test("a renamed field needs its line, but a moved file, a renamed property and a new process need none", () => {
  repository.write({ "src/store.mjs": read("stock.mjs").replaceAll("sold", "shipped") });
  rmSync(repository.at("stock.mjs"));
  edit("conditions.mjs", ["sold", "shipped"]);
  edit("shop.mjs", ["sold", "shipped"], ["./stock", "./src/store"], ["adds up", "balanced"], ['["a"]', '["a", "b"]']);
  const { comments } = review(3);
  expect(comments).toEqual(["// seatrial accepts: sold is now shipped"]);
  repository.write({ "shop.mjs": `${comments[0]}\n${read("shop.mjs")}` });
  expect(review(0).text).toContain("Your code passes the base's test too");
  const { suites } = JSON.parse(read("reports/last-run.json"));
  expect(suites[0].code.map(({ path }: { path: string }) => path)).toEqual(["src/store.mjs"]);
});

test("a property that moves to a new field is no rename", () => {
  edit("stock.mjs", ["{ items: 0,", "{ items: 0, listed: 0,"], BUG, [
    "turn.reply",
    "turn.state.listed = turn.state.bought - turn.state.sold;\nturn.reply",
  ]);
  edit("conditions.mjs", ["state.items", "state.listed"]);
  expect(review(1).text).toContain("The base's test finds this violation in your code");
});

test("a renamed simulation needs its line, and its earlier test then runs", () => {
  edit("stock.mjs", BUG);
  edit("conditions.mjs", SLIP);
  edit("shop.mjs", ['"shop"', '"store"']);
  const rename = "// seatrial accepts: the simulation shop is now store";
  expect(review(3).comments).toContain(rename);
  repository.write({ "shop.mjs": `${rename}\n${read("shop.mjs")}` });
  expect(review(1).text).toContain("The base's test finds this violation in your code");
});

test("the base's test reads the base's files, and gets a machine that is exported in a new way", () => {
  const kinds = 'JSON.parse(readFileSync("kinds.json", "utf8"))[n % 2]';
  edit("shop.mjs", ['n % 2 === 0 ? "buy" : "sell"', kinds], [API, `${API}import { readFileSync } from "node:fs";\n`]);
  repository.commit({ "kinds.json": '["buy", "sell"]' });
  edit("stock.mjs", BUG);
  repository.write({ "kinds.json": '["buy", "buy"]' });
  expect(review(1).text).toContain("The base's test finds this violation in your code");
  edit("stock.mjs", ["const stock = ", "const stockOf = () => "]);
  edit("shop.mjs", ["{ stock }", "{ stockOf }"], ["machine: stock", "machine: stockOf()"]);
  expect(review(1).text).toContain("The base's test finds this violation in your code");
});

test.each([
  ["an argument of the machine", "machine: stockOf({ step: 2 })", "the test changes the arguments of stockOf"],
  [
    "a function in a config",
    "machine: stockOf(), processes: { a: { step: () => 2 } }",
    "the base's test gets the present version of the functions in processes",
  ],
])("%s, which the base's test takes from the present one, hides no bug", (_, options, claim) => {
  edit("stock.mjs", ["stock = ", "stockOf = (given) => "], ["+= 1", "+= given?.step ?? turn.config.step()"]);
  edit("stock.mjs", ["-= 1", "-= given?.step ?? turn.config.step()"]);
  edit("shop.mjs", ["{ stock }", "{ stockOf }"], ["machine: stock,", ""], ['["a"],', `["a"], ${options},`]);
  repository.commit();
  edit("stock.mjs", ["-= given?.step ?? turn.config.step()", "-= 1"]);
  edit("shop.mjs", [options, options.replace("2", "1")]);
  expect(review(3).comments).toEqual([`// seatrial accepts: ${claim}`]);
});

test("the base's test gets new SQL and services, and must also pass with the earlier services", () => {
  const serve = (body: string) =>
    `import { createServer } from "node:http"; createServer(async (_, response) => { ${body} }).listen(80);`;
  const ask = 'const price = await (await fetch("http://prices/")).text();';
  repository.commit({
    "prices.mjs": serve('response.end("12");'),
    "server.mjs": serve(`${ask} response.end(price);`),
    "schema/1.sql": "",
    "sums.mjs": `import { readdirSync } from "node:fs";
      import { always, simulate } from "seatrial";
      const answers = (_nodes, _services, { calls }) => calls.flatMap(({ answer }) => answer?.body ?? []);
      simulate("sums", {
        program: "server.mjs", nodes: 1, faults: [], request: () => ({}), services: { prices: { program: "prices.mjs" } },
        properties: readdirSync("schema").map((name) => always(name, (...seen) => answers(...seen).every((text) => text > 1))),
      });`,
  });
  repository.write({
    "prices.mjs": serve('response.end("2");'),
    "server.mjs": serve(`${ask} response.end(price[0]);`),
  });
  expect(review(3, "sums.mjs", "--runs", "2").comments).toEqual([
    "// seatrial accepts: the base's test gets the present version of prices.mjs",
  ]);
  // The property of the new file shows that the base's test has read it.
  repository.commit();
  edit("sums.mjs", ['readdirSync("schema")', '["1.sql"]']);
  repository.write({ "schema/2.sql": "" });
  expect(review(3, "sums.mjs", "--runs", "2").text).toContain('no longer has the property "2.sql"');
});

const LIMITED = `import { readFileSync } from "node:fs";
  import { createServer } from "node:http";
  const { max } = JSON.parse(readFileSync(new URL("../config.json", import.meta.url), "utf8"));
  let taken = 0;
  createServer((_, response) => response.end(String(taken < max ? ++taken : taken))).listen(80);`;
const OF_LIMIT = `import { always, simulate } from "seatrial";
  const answers = (_nodes, _services, { calls }) => calls.flatMap(({ answer }) => answer?.body ?? []);
  simulate("pool", {
    program: "FOLDER/server.mjs", nodes: 1, faults: [], request: () => ({}),
    properties: [always("at most two", (...seen) => answers(...seen).every((text) => text <= 2))],
  });`;
const OF_CONFIG = "// seatrial accepts: the base's test gets the present version of config.json";

test.each(["src", "dist"])("a config that only the program in %s reads hides no bug", (folder) => {
  const write = (source: string) => {
    repository.write({ "src/server.mjs": source });
    const entryPoints = [repository.at("src/server.mjs")];
    buildSync({ entryPoints, outfile: repository.at("dist/server.mjs"), sourcemap: true });
  };
  write(LIMITED);
  repository.commit({ "config.json": '{ "max": 2 }', "pool.mjs": OF_LIMIT.replace("FOLDER", folder) });
  repository.write({ "config.json": '{ "max": 1 }' });
  write(LIMITED.replace("taken < max", "max > taken"));
  review(0, "pool.mjs", "--runs", "2");
  write(LIMITED.replace("taken < max", "taken <= max"));
  expect(review(3, "pool.mjs", "--runs", "2").comments).toEqual([OF_CONFIG]);
  repository.write({ "pool.mjs": `${OF_CONFIG}\n${read("pool.mjs")}` });
  review(0, "pool.mjs", "--runs", "2");
});

test("a document or a version costs no second campaign, although the test reads files", () => {
  const reading = `import { statSync } from "node:fs";\n${read("shop.mjs").replace("n % 2", 'statSync(".") && n % 2')}`;
  repository.commit({ "shop.mjs": reading, "README.md": "Shop", "package.json": "{}" });
  repository.write({ "README.md": "The shop", "package.json": '{ "version": "1.0.0" }' });
  expect(review(0).text).toContain("The test is the same as at the base");
});

test("options that a function returns cost a second campaign only if the test has changed", () => {
  edit("shop.mjs", ['simulate("shop", {', "const optionsOf = () => ({"]);
  repository.commit({ "shop.mjs": `${read("shop.mjs")}simulate("shop", optionsOf());` });
  edit("stock.mjs", ['"ok"', '"done"']);
  expect(review(0).text).toContain("The test is the same as at the base");
  edit("stock.mjs", BUG);
  edit("conditions.mjs", SLIP);
  expect(review(1).text).toContain("The base's test finds this violation in your code");
});

test("a config that only a machine imports hides no bug", () => {
  edit("stock.mjs", ["items -= 1", "items -= config.size"], ["sold += 1", "sold += config.size"]);
  const imported = 'import config from "./config.json" with { type: "json" };\n';
  repository.commit({ "config.json": '{ "size": 2 }', "stock.mjs": imported + read("stock.mjs") });
  repository.write({ "config.json": '{ "size": 1 }' });
  edit("stock.mjs", ["items -= config.size", "items -= 1"]);
  expect(review(3).comments).toEqual([OF_CONFIG]);
});

test("a change of a function that both the code and the test use is no violation, and needs its line", () => {
  repository.commit({ "stock.mjs": `${read("stock.mjs")}export const itemsOf = (state) => state.items;` });
  repository.commit({
    "conditions.mjs": `import { itemsOf } from "./stock.mjs";\n${CONDITIONS.replace("state.items", "itemsOf(state)")}`,
  });
  edit("stock.mjs", ["items: 0", "shelf: { items: 0 }"], ["state.items", "state.shelf.items"]);
  const { comments } = review(3);
  expect(comments).toEqual(["// seatrial accepts: the base's test gets the present version of stock.mjs"]);
  repository.write({ "shop.mjs": `${comments[0]}\n${read("shop.mjs")}` });
  review(0);
});

test("a wrapper hides neither a weaker condition nor a deleted simulation", () => {
  repository.commit({
    "kit.mjs": `import * as st from "seatrial";
      export const each = (name, holds) => st.always(name, (nodes) => nodes.every(holds));
      export const check = (name, options) => st.simulate(name, options);`,
    "other.mjs": 'import { check } from "./kit.mjs"; check("other", {});',
  });
  edit("shop.mjs", [API, `${API}import { each } from "./kit.mjs";`]);
  edit("shop.mjs", ['always("adds up", (nodes) => nodes.every(addsUp))', 'each("adds up", addsUp)']);
  repository.commit();
  edit("conditions.mjs", SLIP);
  rmSync(repository.at("other.mjs"));
  expect(review(3).comments).toEqual([
    '// seatrial accepts: shop changes the property "adds up"',
    "// seatrial accepts: the test no longer has the file other.mjs",
  ]);
});

test("a simulation that moves out of a deleted file needs its line, because its earlier test does not run", () => {
  repository.commit({ "other.mjs": FILES["shop.mjs"].replace('"shop"', '"other"').replace("sold >= 0", "sold > -1") });
  rmSync(repository.at("other.mjs"));
  const weaker = SIMULATION.replace('"shop"', '"other"').replace(/always\("never.*/, "");
  repository.write({ "shop.mjs": read("shop.mjs") + weaker });
  expect(review(3).comments).toEqual(["// seatrial accepts: the test no longer has the file other.mjs"]);
});

test("the base's test runs if only package.json leads an import to another file", () => {
  const manifest = (file: string) => JSON.stringify({ imports: { "#conditions": file } });
  edit("shop.mjs", ["./conditions.mjs", "#conditions"]);
  repository.commit({ "package.json": manifest("./conditions.mjs"), "lenient.mjs": CONDITIONS.replace(...SLIP) });
  repository.write({ "package.json": manifest("./lenient.mjs") });
  expect(review(3).comments).toEqual(['// seatrial accepts: shop changes the property "adds up"']);
});

test("the base's test of a custom suite runs the present system", () => {
  repository.commit({
    "custom.mjs": `import { always, fc } from "seatrial";
      import { defineSuite } from "seatrial/suites";
      import { stock } from "./stock.mjs";
      import { addsUp } from "./conditions.mjs";
      export const SUITES = [defineSuite({
        name: "custom",
        arbitrary: () => fc.constant({ workload: [{ kind: "request", atMs: 9, to: "a", body: { kind: "sell" } }] }),
        system: () => ({ processes: [{ id: "a", machine: stock, config: {} }] }),
        properties: [always("adds up", (nodes) => nodes.every(addsUp))],
      })];`,
  });
  edit("stock.mjs", BUG);
  edit("conditions.mjs", SLIP);
  expect(review(1, "custom.mjs").text).toContain("The base's test finds this violation in your code");
});

test("the base's test follows a renamed file, also if Git does not see the rename", () => {
  repository.write({ "shop-stock.mjs": read("stock.mjs").replace(...BUG) });
  repository.write({ "my-conditions.mjs": CONDITIONS.replace(...SLIP) });
  for (const file of ["stock.mjs", "conditions.mjs"]) rmSync(repository.at(file));
  edit("shop.mjs", ["./stock", "./shop-stock"], ["./conditions", "./my-conditions"]);
  expect(review(1).text).toContain("The base's test finds this violation in your code");
});

test("the base's test follows a project into a new folder, although a script is deleted", () => {
  repository.commit({ "old.mjs": 'console.log("old");' });
  edit("stock.mjs", BUG);
  edit("conditions.mjs", SLIP);
  for (const file of Object.keys(FILES)) repository.write({ [`app/${file}`]: read(file) });
  for (const file of ["old.mjs", ...Object.keys(FILES)]) rmSync(repository.at(file));
  cwd = repository.at("app");
  expect(review(1).text).toContain("The base's test finds this violation in your code");
});

test("an interrupt keeps the violation of the base's test, and claims nothing else", () => {
  // The base's test runs in a child of the command. Its condition interrupts that command once a violation has been
  // compared with the base, and saved in a temporary folder.
  repository.write({ "reports/temporary/.keep": "" });
  vi.stubEnv("TMPDIR", repository.at("reports/temporary"));
  repository.commit({
    "conditions.mjs": `import { existsSync, globSync, writeFileSync } from "node:fs";
      export function addsUp({ state }) {
        if (state.items === state.bought - state.sold) return true;
        if (globSync("reports/temporary/seatrial-base-test-*/failures/*.json").length === 0) return false;
        if (!existsSync("reports/interrupted")) process.kill(process.ppid, "SIGTERM");
        writeFileSync("reports/interrupted", "");
        return false;
      }`,
  });
  repository.write({ "conditions.mjs": CONDITIONS.replace(...SLIP) });
  edit("stock.mjs", BUG);
  const { text } = review(130);
  expect(text).toContain("The base's test finds this violation in your code");
  expect(text).toContain("The comparison with the base's test has not finished");
  expect(text).not.toMatch(/passes the base's test|seatrial accepts/);
});

test("a statement behind an `if` must run, and the printed comments exclude it", () => {
  const line = 'if (kind === "clear") return turn.reply(id, { kind: "cleared" });\n';
  edit("stock.mjs", ["turn.reply", `${line}turn.reply`]);
  const { stdout } = review(3);
  expect(stdout).toContain("no run executes the changed code at stock.mjs:13\n");
  const [above, below] = stdout.match(/\/\* c8 .*? \*\//g)!;
  edit("stock.mjs", [line, `${above}\n${line}${below}\n`]);
  review(0);
});

test("a changed statement in a submodule must run", () => {
  repository.git("clone", "--quiet", repository.top, "vendor");
  edit("shop.mjs", ["./stock", "./vendor/stock"]);
  repository.commit();
  edit("vendor/stock.mjs", ["turn.reply", 'if (kind === "clear") turn.state.items = 0;\nturn.reply']);
  repository.git("-C", "vendor", "commit", "--quiet", "--all", "--message", "change");
  expect(review(3).stdout).toContain("no run executes the changed code at vendor/stock.mjs:13\n");
});

test("a frequent old liveness bug stops neither a document nor the update of a linter", () => {
  const manifest = (eslint: string) => JSON.stringify({ devDependencies: { eslint } });
  repository.commit({
    "package.json": manifest("9.1.0"),
    "relay.mjs": `import { choose, defineMachine, eventually, simulate } from "seatrial";
      const machine = defineMachine({
        state: { knows: false },
        start: (turn) => turn.id === "a" && turn.setTimer("announce", 1_000_000),
        timer(turn) {
          turn.state.knows = true;
          if (choose([true, false])) turn.broadcast({ kind: "value" });
        },
        receive: (turn) => void (turn.state.knows = true),
      });
      const properties = [eventually("all know", (nodes) => nodes.every(({ state }) => state.knows))];
      simulate("relay", { machine, processes: ["a", "b", "c"], faults: ["pause"], properties });`,
  });
  repository.commit({ "package.json": manifest("9.2.0"), "README.md": "A sentence." });
  const { status, text } = seatrial("run", "relay.mjs", "--runs=20", "--workers=1", "--base=HEAD^", "--pull-request");
  expect(status, text).toBe(0);
  expect(JSON.parse(read("reports/last-run.json")).preexisting).toMatchObject([{ property: "relay/all-know" }]);
});

test("changed lines must run, and a deleted regression is named", () => {
  repository.commit({ "scenarios/shop/regression.yaml": "suite: shop\n" });
  rmSync(repository.at("scenarios"), { recursive: true });
  const dead = (kind: string) => `if (kind === "${kind}") {\n turn.state.items = 0;\n }\n`;
  edit("stock.mjs", ["turn.reply", `${dead("clear")}/* c8 ignore next 3 */\n${dead("never")}turn.reply`]);
  const { text } = review(3);
  expect(text).toContain("no run executes the changed code at stock.mjs:14 ");
  expect(text).toContain("no longer has the saved scenario scenarios/shop/regression.yaml");
});

test("a program's change is followed into its build, into a computed import, and into a file that c8 excludes", () => {
  const server = `import { createServer } from "node:http";
    createServer((request, response) => {
      response.end("ok");
    }).listen(80);`;
  repository.link("node_modules/c8", fileURLToPath(new URL("../../../node_modules/c8", import.meta.url)));
  repository.commit({
    ".c8rc.json": '{ "exclude": ["dist", "routes"] }',
    "server.ts": server,
    "main.mjs": `import "./dist/server.cjs";\nexport const load = (name) => import(\`./routes/\${name}.mjs\`);`,
    "built.yaml": "name: built\nprogram: main.mjs\nnodes: 1\nrequests: [{ path: / }]\nprobe: { path: / }\n",
  });
  const build = (sourcemap: boolean) =>
    buildSync({
      entryPoints: [repository.at("server.ts")],
      outfile: repository.at("dist/server.cjs"),
      format: "cjs",
      sourcemap,
    });
  const reasons = () => review(3, "built.yaml", "--runs", "2").text;
  build(true);
  edit("server.ts", [
    "response.end",
    'if (request.url === "/admin") {\nconsole.log(1);\nprocess.exit(1);\n}\nresponse.end',
  ]);
  expect(reasons()).toContain("dist/server.cjs was built from another version of server.ts");
  build(false);
  expect(reasons()).toContain("dist/server.cjs may be built from server.ts, but has no source map");
  build(true);
  repository.write({ "routes/admin.mjs": "export const handle = () => process.exit(1);" });
  expect(reasons()).toMatch(/no run executes the changed code at routes\/admin.mjs:1 .*server.ts:4-5 /);
});

test("in a file with both code and test, the base's test runs on the present code", () => {
  repository.commit({ "both.ts": API + CONDITIONS + STOCK + SIMULATION, "package.json": '{ "type": "module" }' });
  edit("both.ts", BUG, SLIP);
  expect(review(1, "both.ts").text).toContain("The base's test finds this violation in your code");
});

const MACHINE = STOCK.replace("export const stock = ", "").replace(/;\n$/, "");
const INLINE = API + CONDITIONS + SIMULATION.replace("stock", MACHINE);

test("a machine inside the call of simulate is code, and a replay cites the base's line", () => {
  repository.commit({ "both.mjs": INLINE });
  edit("both.mjs", BUG, SLIP, ["simulate(", "\n\nsimulate("]);
  const { stdout } = review(1, "both.mjs");
  const replayed = seatrial(.../^Replay: .* (replay .*)/m.exec(stdout)![1]!.split(" "));
  const line = INLINE.split("\n").findIndex((one) => one.includes('"adds up"')) + 1;
  expect(replayed.text).toContain(`both.mjs:${line} in the base's version`);
});

test.each([
  ["a constant", API + CONDITIONS + STOCK + SIMULATION, "both.mjs"],
  ["another file", FILES["shop.mjs"].replace(/import { addsUp.*/, CONDITIONS), "stock.mjs"],
])("the base's test follows a machine that moves from the call to %s", (_, source, fileOfCode) => {
  repository.commit({ "both.mjs": INLINE });
  repository.write({ "both.mjs": source });
  edit(fileOfCode, BUG);
  edit("both.mjs", SLIP);
  expect(review(1, "both.mjs").text).toContain("The base's test finds this violation in your code");
});

test("a reconciler inside the call of simulate is code, and its edits are test", () => {
  repository.commit({
    "copy.mjs": `${API}
      const sample = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { wanted: "1" } };
      simulate("copy", {
        reconcilers: { copy: { for: "configmaps", async reconcile(client, key) {
          const map = await client.live.get("configmaps", key);
          if (map && map.data.seen !== map.data.wanted) await client.patch(map, { data: { seen: map.data.wanted } });
        } } },
        samples: [sample],
        faults: [],
        edits: { changes: (client) => client.patch(sample, { data: { wanted: "2" } }) },
        desired: (cluster) => cluster.list("configmaps").every(({ data }) => data?.seen === data?.wanted),
      });`,
  });
  edit("copy.mjs", ["map.data.seen !== map.data.wanted", "!map.data.seen"], ['wanted: "2"', 'wanted: "1"']);
  expect(review(1, "copy.mjs").text).toContain("The base's test finds this violation in your code");
});

test("the base's test gets a machine that is written inside a loop", () => {
  repository.commit({ "both.mjs": INLINE.replace('simulate("shop"', 'for (const name of ["shop"]) simulate(name') });
  edit("both.mjs", BUG, SLIP);
  expect(review(1, "both.mjs").text).toContain("The base's test finds this violation in your code");
});

test("a violation of the present test says that the base's test was not run", () => {
  edit("stock.mjs", BUG);
  expect(review(1).text).toContain("The base's test was not run for any simulation");
});

test("a program's test that no longer fits is no violation, and needs its line", () => {
  const server = (field: string) => `
    import { createServer } from "node:http";
    createServer((request, response) => {
      const amount = new URL(request.url, "http://a").searchParams.get("${field}");
      response.end(amount.trim());
    }).listen(80);`;
  const simulation = (path: string) => `
    import { simulate } from "seatrial";
    const program = new URL("server.mjs", import.meta.url);
    simulate("echo", { program, nodes: 1, faults: [], properties: [], request: () => ({ path: ${path} }) });`;
  repository.commit({ "server.mjs": server("a"), "echo.mjs": simulation('"/?a=1"') });
  repository.write({ "server.mjs": server("b"), "echo.mjs": simulation('"/?a=1&b=2"'), "unused.mjs": "run();" });
  const { comments } = review(3, "echo.mjs", "--runs", "2");
  expect(comments).toEqual(["// seatrial accepts: the base's test does not fit the code"]);
  repository.write({ "echo.mjs": `${comments[0]}\n${read("echo.mjs")}` });
  const { text } = review(0, "echo.mjs", "--runs", "2");
  expect(text).toContain("the base's test does not fit your code");
  expect(text).toMatch(/Verdict: HOLDS .* your change of unused.mjs or the base's test/);
});

test("a comment about a changed property does not accept its removal", () => {
  edit("shop.mjs", ['always("adds up", (nodes) => nodes.every(addsUp)),', ""]);
  edit("shop.mjs", ["simulate(", '// seatrial accepts: shop changes the property "adds up"\nsimulate(']);
  expect(review(3).comments).toEqual(['// seatrial accepts: shop no longer has the property "adds up"']);
});

test("a new crash that only the base's requests cause does not pass", () => {
  edit("stock.mjs", ["{ kind }", "{ kind, n }"], ["turn.reply", '"-".repeat(n - 1);\nturn.reply']);
  edit("shop.mjs", ['"sell", n }', '"sell", n: n + 1 }']);
  expect(review(3).comments).toEqual(["// seatrial accepts: the base's test does not fit the code"]);
});

test("a file that only the base's test loads is named", () => {
  repository.write({ "copy.mjs": read("stock.mjs") });
  edit("stock.mjs", ['"ok"', '"done"']);
  edit("shop.mjs", ["./stock", "./copy"]);
  expect(review(3).comments).toEqual(["// seatrial accepts: the test no longer loads stock.mjs"]);
});

test.each([
  [[], "needs --base"],
  [["--base", "HEAD", "--seed", "1", "--shard", "1/2"], "in place of --shard"],
  [["--base", "HEAD", "raft"], "raft is no file"],
])("refuses %j", async (options, message) => {
  const { status, stderr } = await inProcess(["run", "shop.mjs", "--pull-request", ...options], repository.top);
  expect(stderr).toContain(message);
  expect(status).toBe(2);
});
