// The databases of a project, and what creates their tables.
import { basename, dirname } from "node:path";
import { join } from "./paths.ts";
import type { Project } from "./project.ts";
import { binOf, commandsOf, launchesOf, sourceOf } from "./scripts.ts";
import type { Sources } from "./sources.ts";

/** The host names of a project's simulated databases. A field is null if the project does not use that database. */
export interface Databases {
  readonly postgres: string | null;
  readonly redis: string | null;
}

const POSTGRES_CLIENTS = [
  "pg",
  "postgres",
  "pg-promise",
  "slonik",
  "@fastify/postgres",
  "@prisma/adapter-pg",
  "@mikro-orm/postgresql",
  "@databases/pg",
];
const REDIS_CLIENTS =
  /^(io)?(redis|valkey)$|^bull(mq)?$|^bee-queue$|^@(redis\/client|fastify\/redis|keyv\/redis|nestjs\/bull(mq)?)$|^cache-manager-(io)?redis/;

export const prismaSchemaOf = (project: Project): string | undefined =>
  project.find(/\.prisma$/).find((path) => /^\s*datasource\s/m.test(project.text(path)));

/** Returns the database provider that the project's Prisma schema names, such as `postgresql`. */
export const prismaProviderOf = (project: Project): string | undefined =>
  /datasource\s[^}]*?provider\s*=\s*"(\w+)"/.exec(project.text(prismaSchemaOf(project) ?? ""))?.[1];

export function findDatabases(project: Project, { packages }: Sources): Databases {
  // ORMs load their drivers themselves, so what the manifest has counts, too.
  const used = [...packages.keys(), ...Object.keys(project.manifest.dependencies ?? {})];
  // A program may have the name of its Compose service in its code.
  const hostOf = (image: RegExp, usual: string) =>
    project.compose.find((one) => image.test(one.image) && /^(?!n\d+$)[a-z][a-z\d-]*$/.test(one.name))?.name ?? usual;
  const hasPostgres =
    used.some((name) => POSTGRES_CLIENTS.includes(name)) || /^postgres/.test(prismaProviderOf(project) ?? "");
  const postgres = hasPostgres ? hostOf(/postg(res|is)|timescale|pgvector/, "db") : null;
  const redis = used.some((name) => REDIS_CLIENTS.test(name))
    ? hostOf(/(redis|valkey)(-stack[\w-]*)?(:|$)/, "cache")
    : null;
  return { postgres, redis: redis !== null && redis === postgres ? "redis" : redis };
}

/**
 * The file and arguments of a program that runs once before the user's service starts, for example to migrate its
 * database.
 */
export interface SetupProgram {
  readonly program: string;
  readonly args: readonly string[];
}

/** The way in which a project creates its database tables. Paths are relative to the project. */
export type Migrations =
  | { readonly kind: "sql"; readonly paths: readonly string[] }
  /**
   * A program runs the migrations. `needs` is the package that provides the program, and `config` lists the project
   * files that it reads.
   */
  | {
      readonly kind: "program";
      readonly setup: SetupProgram;
      readonly needs?: string;
      /** The arguments with which the migration program inserts the project's seed data. */
      readonly seeds?: readonly string[];
      readonly config: readonly string[];
    }
  /** The service creates its tables itself when it starts. */
  | { readonly kind: "self" }
  | { readonly kind: "none"; readonly advice: string };

const MIGRATES_ITSELF =
  /drizzle-orm\/[\w-]+\/migrator|\.migrate\.latest\(|\b(migrationsRun|synchronize):\s*true|\.runMigrations\(|\bautoLoadModels:\s*true|\.sync\(\s*\{\s*(force|alter):\s*true|\.(update|create|refresh)Schema\(\)|\.schema\.(update|create)\(\)|migrator(\(\))?\.up\(|\.migrateToLatest\(|\bumzug\.up\(|\bCREATE TABLE IF NOT EXISTS\b/i;
/**
 * Matches code by which a service may create its own tables. Such code may be conditional, or create only missing
 * tables, so migrations take precedence over it.
 */
const MAY_SYNCHRONIZE =
  /\b(sequelize|db|connection|database)\w*\s*\.sync\(|\bsynchronize:(?!\s*false)|\.schema\s*\.createTable\(/i;
const SEED_COMMANDS: Readonly<Record<string, string>> = { knex: "seed:run", "sequelize-cli": "db:seed:all" };
const CODE = /\.[cm]?[jt]s$/;

function ofTool(
  project: Project,
  needs: string,
  usual: string,
  args: readonly string[],
  config: readonly string[],
): Migrations {
  const command = project.find(/(^|\/)seed(er)?s\/.*\.[cm]?[jt]s$/).length > 0 ? SEED_COMMANDS[needs] : undefined;
  const seeds = command === undefined ? {} : { seeds: [command, ...args.slice(1)] };
  return { kind: "program", setup: { program: binOf(project, needs, usual), args }, needs, config, ...seeds };
}

/**
 * Detects whether the project has migrations for a known tool, such as Knex, TypeORM or Sequelize, and returns the
 * command that runs them. Returns null otherwise.
 */
function toolOf(project: Project): Migrations | null {
  const scripts = project.find(/(^|\/)migrations?\//i).filter((path) => CODE.test(path));
  if (scripts.length === 0) return null;
  const folder = dirname(scripts[0]!);
  const commands = Object.values(project.manifest.scripts ?? {}).join("\n");
  const named = (option: RegExp) => {
    const path = option.exec(commands)?.[1];
    return path === undefined ? null : sourceOf(project, path);
  };
  const knexfile = project.find(/(^|\/)knexfile\.[cm]?[jt]s$/)[0] ?? named(/--knexfile[= ](\S+)/);
  if (project.declares("knex") && knexfile)
    return ofTool(project, "knex", "bin/cli.js", ["migrate:latest", "--knexfile", knexfile], [knexfile]);
  if (project.declares("typeorm")) {
    const isDataSource = (path: string) =>
      /export[^;]*new DataSource\(|new DataSource\([\s\S]*export/.test(project.text(path));
    const file = named(/(?:\s-d|--dataSource)[= ](\S+)/) ?? project.find(CODE).find(isDataSource);
    if (file) return ofTool(project, "typeorm", "cli.js", ["migration:run", "--dataSource", file], [file]);
  }
  if (project.declares("sequelize")) {
    const args = project.has(".sequelizerc") || folder === "migrations" ? [] : ["--migrations-path", folder];
    const config = project.find(/(^|\/)config\/(config|database)\.c?js$/);
    return ofTool(project, "sequelize-cli", "lib/sequelize", ["db:migrate", ...args], config);
  }
  if (project.declares("node-pg-migrate"))
    return ofTool(project, "node-pg-migrate", "bin/node-pg-migrate.js", ["up", "--migrations-dir", folder], []);
  if (project.declares("@mikro-orm/cli")) return ofTool(project, "@mikro-orm/cli", "cli.js", ["migration:up"], []);
  return null;
}

/**
 * Detects migrations that the project runs with a file of its own, through a package script such as `db:migrate`.
 * Returns that file and its arguments, or null.
 */
function ownScriptOf(project: Project): Migrations | null {
  const [launch] = Object.entries(project.manifest.scripts ?? {})
    .filter(
      ([name]) =>
        /migrat|^db:(setup|init)$/.test(name) &&
        !/down|undo|revert|rollback|make|create|generate|new|reset|test/.test(name),
    )
    .flatMap(([, line]) => commandsOf(project, line))
    .filter(
      ({ words }) => !words.some((word) => /knex|typeorm|sequelize|drizzle-kit|prisma/.test(word) && !CODE.test(word)),
    )
    .flatMap((command) => launchesOf(project, command))
    .filter(({ file }) => !file.startsWith("node_modules"));
  return launch === undefined
    ? null
    : { kind: "program", setup: { program: launch.file, args: launch.args }, config: [launch.file] };
}

/**
 * Finds the SQL files that create the project's tables: the migrations of Prisma or Drizzle, another folder of
 * migrations, or plain files with `CREATE TABLE`. Returns null if there are none.
 */
function sqlOf(project: Project): Migrations | null {
  const creating = project
    .find(/\.sql$|(^|\/)sql\/[^./]+$/)
    .filter((path) => /\bcreate\s+table\b/i.test(project.text(path)) && !/down/i.test(basename(path)));
  const inFolder = (path: string) => /^(.*(?:^|\/)(?:migrations?|drizzle|[\w.-]*initdb[\w.-]*))\//i.exec(path)?.[1];
  const file = creating.find(inFolder) ?? creating[0];
  if (file === undefined) return null;
  const folder = dirname(file);
  const isSeries = project.has(join(folder, "meta/_journal.json")) || /^V?\d/.test(basename(file));
  const isOneOfMany = /^(migration|up)\.sql$/.test(basename(file));
  const paths = isOneOfMany
    ? [dirname(folder)]
    : isSeries || inFolder(file)
      ? [folder]
      : creating.filter((path) => dirname(path) === folder);
  return { kind: "sql", paths };
}

export function findMigrations(project: Project, { files }: Sources): Migrations {
  const texts = [...files.values()].map(({ text }) => text);
  const settings = project.find(/^ormconfig\.\w+$/).map((path) => project.text(path).replaceAll('"', ""));
  const code = [...texts, ...settings].join("\n").replace(/^\s*\/\/.*/gm, "");
  if (MIGRATES_ITSELF.test(code)) return { kind: "self" };
  const found = toolOf(project) ?? sqlOf(project) ?? ownScriptOf(project);
  const lacksTool = found?.kind === "program" && found.needs !== undefined && !project.declares(found.needs);
  if ((found === null || lacksTool) && MAY_SYNCHRONIZE.test(code)) return { kind: "self" };
  if (found !== null) return found;
  const advice =
    prismaSchemaOf(project) !== undefined
      ? `npx prisma migrate diff --from-empty --to-schema ${prismaSchemaOf(project)} --script prints the SQL`
      : project.declares("drizzle-orm")
        ? "npx drizzle-kit generate writes them"
        : "pg_dump --schema-only writes such a file";
  return { kind: "none", advice };
}
