import { describe } from "vitest";
import { testAgreement } from "../../../test/linearizability.ts";

describe("linearizability agrees with its definition", () => testAgreement(3_000));
