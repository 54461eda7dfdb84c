import { excuseOf } from "seatrial/src/suites/control-plane/excuse.ts";
import { type ControlPlaneSuite, controlPlaneSuite } from "seatrial/src/suites/control-plane/suite.ts";
import { controlPlaneSystem } from "seatrial/src/suites/control-plane/system.ts";
import { raftScenario } from "seatrial/src/suites/raft/arbitrary.ts";
import { raftSuite } from "seatrial/src/suites/raft/suite.ts";

const cluster: ControlPlaneSuite = {
  ...controlPlaneSuite,
  name: "my-cluster",
  system: controlPlaneSystem,
  excuse: (world) => excuseOf(world.processes),
};

export const SUITES = [cluster, { ...raftSuite, name: "my-raft", arbitrary: raftScenario }];
