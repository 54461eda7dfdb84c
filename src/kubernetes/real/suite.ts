/** The parts that all suites with real components share. */
import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { Machine } from "../../../models/kernel/index.ts";
import type { ClusterProperty } from "../../../properties/cluster/cluster-property.ts";
import { remark } from "../../engine/checkers/remarks.ts";
import type { RealFields } from "../../engine/harness/edits/variant.ts";
import { pluralize } from "../../engine/narration/numbers.ts";
import type { Fault } from "../../engine/simulator/faults.ts";
import { missingFixRemarks } from "../../programs/sandbox/go/fixes.ts";
import type { ProgramConfig } from "../../programs/sandbox/node/machine.ts";
import { ClusterNarrator } from "../cluster/narration/narrator.ts";
import type { ClusterSuite } from "../suites/shared/suite-base.ts";
import { programConfig } from "./bridge/program.ts";
import type { RealBuild } from "./build/index.ts";
import { componentsDoNotCrash } from "./no-crash.ts";

/** The number of component runs after each run of a whole cluster. Together they take about as long as it does. */
const COMPONENT_RUNS = 40;

/** A Go program that takes the place of models in the processes of one kind. */
export interface Replacement {
  readonly kind: ClusterTypes["config"]["kind"];
  /** The name of its binary in results. */
  readonly binary: string;
  /** Says for reports which components are real. */
  readonly text: string;
  /** Names the real components in a few words, such as `the scheduler`. */
  readonly subject: string;
  /** Their names, as in the field `components` of a property. */
  readonly components: readonly string[];
  machine(this: void, config: ProgramConfig): unknown;
  /** Further properties. */
  readonly properties: readonly ClusterProperty[];
  /** The ids of the properties that cannot judge the program. */
  readonly unfit: readonly string[];
  /** Whether a rule is one of the replaced models. */
  replaces(this: void, rule: string): boolean;
}

type RealSuite = ClusterSuite & Pick<RealFields, "unfitProperties">;

export function withRealComponents(models: ClusterSuite, build: RealBuild, real: Replacement): RealSuite {
  const { smallWorlds, notes: _, ...suite } = models;
  const { program, origin, missingFixes } = build;
  const own = [componentsDoNotCrash, ...real.properties];
  const isFit = (id: string) => !real.unfit.includes(id);
  const system: ClusterSuite["system"] = (scenario) => {
    const whole = suite.system(scenario);
    const processes = whole.processes.map((process) => {
      if (process.config.kind !== real.kind) return process;
      const machine = real.machine(programConfig(program, process.id, scenario.seed)) as Machine<ClusterTypes>;
      return { ...process, machine };
    });
    return { ...whole, processes };
  };
  const skipped = suite.properties.filter(({ id, kind }) => !isFit(id) && kind !== "sometimes").map(({ id }) => id);
  const remarks = [
    ...(skipped.length === 0 ? [] : [remark("properties/not-for-real", skipped, "they read the data of a model")]),
    ...missingFixRemarks(origin, missingFixes),
  ];
  const awaitsReplacedRule = ({ on }: Pick<Fault, "on">) => on?.effect === "note" && real.replaces(on.detail ?? "");
  return {
    ...suite,
    campaign: [
      remark(
        "components/real",
        real.subject,
        `${real.text}; all other components are models. ${smallWorlds ? "Small worlds and the" : "The"} named scenarios and failures of the models are left out`,
      ),
    ],
    leftOut: skipped.length === 0 ? [] : [`${pluralize(skipped.length, "property", "properties")} of the model`],
    system,
    narrator: () => new ClusterNarrator(real.components),
    binaries: { [real.binary]: program.hash },
    properties: [...own, ...suite.properties.filter(({ id }) => isFit(id))],
    unfitProperties: real.unfit,
    rules: suite.rules.filter((rule) => !real.replaces(rule)),
    remarks: (scenario) => [
      ...(suite.remarks?.(scenario) ?? []),
      ...([...scenario.workload, ...scenario.faults].some(awaitsReplacedRule)
        ? [remark("scenario/replaced-rule")]
        : []),
      ...remarks,
    ],
    componentRuns: {
      ...suite.componentRuns!,
      of: { arbitrary: suite.arbitrary, system },
      count: (profile) => Math.min(COMPONENT_RUNS, suite.componentRuns!.count(profile)),
    },
  };
}
