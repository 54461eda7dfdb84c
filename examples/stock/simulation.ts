import { always, postgres, simulate } from "seatrial";

// Two customers who ask at the same moment both get the last chair.
export const suite = simulate("stock", {
  program: new URL("./server.ts", import.meta.url),
  nodes: 2,
  services: {
    db: postgres({
      schema: new URL("./schema.sql", import.meta.url),
      probe: "SELECT count(*) AS sold FROM sales",
    }),
  },
  request: () => ({ method: "POST", path: "/chair" }),
  properties: [
    always("no chair is sold twice", (_nodes, { db }) => {
      const { rows } = (db?.state.exports as { rows: { sold: number }[] } | undefined) ?? { rows: [] };
      return rows.every(({ sold }) => sold <= 2) || `${rows[0]!.sold} of 2 chairs are sold`;
    }),
  ],
});
