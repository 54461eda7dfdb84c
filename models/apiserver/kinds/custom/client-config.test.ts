import { expect, test } from "vitest";
import { type Errors, required } from "../fields.ts";
import { validateClientService } from "./client-config.ts";

test.each([
  [{ name: "", namespace: "default" }, "service.namespace"],
  [{ name: "hook", namespace: "" }, "service.name"],
])("the real server reports what %j lacks at %s", (service, field) => {
  const errors: Errors = [];
  validateClientService(service, "service", errors);
  expect(errors).toEqual([required(field)]);
});
