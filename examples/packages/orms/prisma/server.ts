import { PrismaPg } from "@prisma/adapter-pg";
import { serve } from "../serve.cjs";
import { PrismaClient } from "./generated/client.ts";

const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: process.env.DATABASE_URL }) });

await prisma.$executeRaw`CREATE TABLE IF NOT EXISTS "Note" (id serial PRIMARY KEY, text text NOT NULL)`;
await serve({
  add: (text: string) => prisma.$transaction((within) => within.note.create({ data: { text } })),
  list: () => prisma.note.findMany(),
});
