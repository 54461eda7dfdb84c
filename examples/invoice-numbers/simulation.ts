import { always, redis, simulate } from "seatrial";

// Two invoices get the same number when one of the processes has lost its lock without knowing it.
export const suite = simulate("invoice numbers", {
  program: new URL("./server.ts", import.meta.url),
  nodes: 2,
  services: { cache: redis({ appendfsync: "always" }) },
  request: () => ({ method: "POST", path: "/invoices" }),
  properties: [
    always("no number is given twice", (nodes) => {
      const given = nodes.flatMap(({ state }) => (state.exports as { numbers: number[] } | null)?.numbers ?? []);
      const twice = given.find((number, i) => given.indexOf(number) !== i);
      return twice === undefined || `two invoices have the number ${twice}`;
    }),
  ],
});
