import * as violations from "../../runner/campaign/violations.ts";

type Args = ConstructorParameters<typeof violations.ViolationCollector>;

export class ViolationCollector extends violations.ViolationCollector {
  /** @param suite the suite, or only its name */
  constructor(context: Args[0], suite: Args[1] | string, commands?: Args[2]) {
    super(context, typeof suite === "string" ? { name: suite } : suite, commands);
  }
}
