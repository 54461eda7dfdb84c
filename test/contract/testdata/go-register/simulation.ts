import { linearizable, registerModel, simulate } from "seatrial";

simulate("register", {
  program: new URL(".", import.meta.url),
  nodes: 1,
  faults: ["crash"],
  request: (n) => (n % 2 === 0 ? { method: "PUT", path: "/", body: `v${n}` } : { path: "/" }),
  properties: [
    linearizable(registerModel, ({ request, answer }) =>
      request.method === "PUT"
        ? { kind: "write", value: request.body }
        : { kind: "read", value: answer?.status === 404 ? null : answer?.body },
    ),
  ],
});
