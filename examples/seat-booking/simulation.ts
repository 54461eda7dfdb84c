import assert from "node:assert/strict";
import { fc, simulate, withInput } from "seatrial";

simulate("seat booking", {
  program: new URL("./server.ts", import.meta.url),
  nodes: 1,
  client: withInput(fc.integer({ min: 1, max: 3 }), async (client, seat) => {
    const guest = `guest${client.n}`;
    await client.retry({ method: "POST", path: `/login/${guest}` });
    if (!(await client.post(`/seats/${seat}`)).ok) return;
    await client.sleep(1000);
    const { ok, json } = await client.get(`/seats/${seat}`);
    if (ok) assert.equal(json.guest, guest, `${guest} has booked seat ${seat}, but ${json.guest} has it`);
  }),
  properties: [],
});
