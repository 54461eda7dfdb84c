import { testPairs } from "./driver.ts";
import { PAIRS } from "./pairs.ts";

testPairs(PAIRS);
