import { drizzle } from "drizzle-orm/node-postgres";
import { migrate } from "drizzle-orm/node-postgres/migrator";
import { pgTable, serial, text } from "drizzle-orm/pg-core";
import { serve } from "../serve.cjs";

const notes = pgTable("notes", { id: serial().primaryKey(), text: text() });
const db = drizzle(process.env.DATABASE_URL);

await migrate(db, { migrationsFolder: `${import.meta.dirname}/migrations` });
await serve({ add: (text) => db.insert(notes).values({ text }), list: () => db.select().from(notes) });
