/** The first phase of a run, which starts its processes. */
import type { MachineTypes, Micros, ProcessId } from "../../../../models/kernel/index.ts";
import { unreadableReason } from "../../checkers/state-format.ts";
import type { FaultInjector } from "../../simulator/faults.ts";
import type { Setup } from "../../simulator/system.ts";
import type { World } from "../../simulator/world.ts";
import type { AnySuite } from "../suite/suite.ts";
import { ConditionError } from "./condition-error.ts";
import type { Driver } from "./driver.ts";
import type { Monitors } from "./monitors.ts";

type Supervisor<T extends MachineTypes> = FaultInjector<T>["supervisor"];

/** The maximum time that the setup waits for services to become ready. A service that listens on no port never does. */
const SERVICES_START_US = 5_000_000;
/**
 * For processes that start in order: the longest wait until one is ready, and the pause after that, which is long enough
 * for an election.
 */
const ORDERED_START = { readyMaxUs: 10_000_000, gapUs: 5_000_000 };

/**
 * Does everything that comes before the scenario's time begins: runs the setup, attaches the monitors, and starts the
 * processes that must start in order. A system of state machines needs only the monitors.
 */
export function* prepareProcesses<T extends MachineTypes>(
  driver: Driver<T>,
  supervisor: Supervisor<T>,
  monitors: Monitors<T>,
): Generator<Micros, void> {
  const { world } = driver;
  const { supervision } = world.system;
  const observers = monitors.observers();
  if (supervision === undefined) return world.observe(observers);
  const { setup, startOrder = [] } = supervision;
  if (setup !== undefined) yield* runSetup(setup, driver, supervisor, monitors);
  if (!driver.isRunning()) return;
  world.observe([supervisor, ...observers]);
  // The services of the setup keep running, and clients and properties see them boot now.
  const services = (setup?.services ?? []).map((id) => world.process(id)).filter(({ status }) => status === "up");
  for (const service of services) for (const observer of observers) observer.onBoot?.(service);
  yield* startInOrder(startOrder, driver);
}

/** Boots all other processes. Throws ConditionError if a built-in property cannot read them. */
export function bootAll<T extends MachineTypes>(world: World<T>, suite: AnySuite): void {
  const refuseUnreadable = () => {
    const reason = unreadableReason(suite.properties, () => world.processes);
    if (reason !== null) throw new ConditionError(reason);
  };
  try {
    world.start();
  } catch (error) {
    // The error may come from a property that cannot read this kind of state. If so, report that instead.
    if (world.processes.some(({ state }) => state !== null)) refuseUnreadable();
    throw error;
  }
  refuseUnreadable();
}

/** Starts the services, such as databases, and then runs each setup job to its end. If one fails, the run is undecided. */
function* runSetup<T extends MachineTypes>(
  setup: Setup<T>,
  driver: Driver<T>,
  supervisor: Supervisor<T>,
  monitors: Monitors<T>,
): Generator<Micros, void> {
  const { world } = driver;
  world.observe([supervisor, setup]);
  for (const id of setup.services) world.boot(id);
  yield* driver.runWhile(() => setup.services.some((id) => isStarting(world, id)), world.now + SERVICES_START_US);
  for (const id of setup.jobs) {
    if (!driver.isRunning()) return;
    world.boot(id);
    world.signal(id, setup.runToEnd);
    yield* driver.runWhile(() => !supervisor.hasExited(id), world.now + setup.limitMs * 1000);
    if (!driver.isRunning()) return;
    const failure = setup.failureOf(world.process(id));
    world.retire(id);
    if (failure !== null) monitors.abandon(failure);
  }
  world.originUs = world.now;
}

/** Starts some processes one after the other. The scenario begins once the last one has had its turn. */
function* startInOrder<T extends MachineTypes>(ids: readonly ProcessId[], driver: Driver<T>): Generator<Micros, void> {
  const { world } = driver;
  for (const id of ids) {
    if (!driver.isRunning()) return;
    world.boot(id);
    yield* driver.runWhile(() => isStarting(world, id), world.now + ORDERED_START.readyMaxUs);
    if (driver.isRunning()) yield* driver.runUntil(world.now + ORDERED_START.gapUs);
    world.originUs = world.now;
  }
}

function isStarting<T extends MachineTypes>(world: World<T>, id: ProcessId): boolean {
  return !world.system.supervision!.isReady(world.process(id));
}
