import process from "node:process";
import { Command, CommanderError, Option } from "commander";
import { VERSION } from "../loader/project.ts";
import { UsageError } from "../loader/usage-error.ts";
import { printableLines } from "../narration/text.ts";
import { REPORTERS } from "../reporters/index.ts";
import { EXIT, type ExitStatus } from "./exit.ts";
import { HELP } from "./help.ts";
import {
  checkOption,
  durationOption,
  integerOption,
  repeatedOption,
  seedOption,
  shardOption,
  sizeOption,
  speedOption,
} from "./options.ts";

/**
 * Runs the command line.
 *
 * @param args the arguments after the program's name
 * @returns the exit status
 */
export async function main(args: readonly string[]): Promise<ExitStatus> {
  for (const stream of [process.stdout, process.stderr])
    if (!stream.listeners("error").includes(ignoreClosedPipe)) stream.on("error", ignoreClosedPipe);
  let status: ExitStatus = EXIT.holds;
  const done = (action: () => Promise<ExitStatus>) => async () => {
    status = await action();
  };
  try {
    await program(done).parseAsync(args, { from: "user" });
    return status;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.holds : EXIT.usage;
    if (error instanceof UsageError) {
      process.stderr.write(`${printableLines(error.lines.join("\n"))}\n`);
      return EXIT.usage;
    }
    process.stderr.write(`seatrial: internal error:\n${(error as Error)?.stack ?? String(error)}\n`);
    return EXIT.fault;
  }
}

/** The reader may close the pipe early, as in `seatrial replay FILE | head`. The exit status is still the verdict. */
function ignoreClosedPipe(error: NodeJS.ErrnoException): void {
  if (error.code !== "EPIPE") throw error;
}

/** Wraps the action of a command, so that `main` gets its exit status. */
type Done = (action: () => Promise<ExitStatus>) => () => Promise<void>;

function program(done: Done): Command {
  const root = new Command("seatrial")
    .description(
      "Runs the software of clusters (Raft, an etcd-like store, Kubernetes) in a deterministic simulator, with crashes, partitions and lost messages, and checks at every step that what must hold does hold. The same seed makes the same runs on every machine.",
    )
    .version(VERSION, "-V, --version")
    .exitOverride()
    .showHelpAfterError("(--help lists all commands and options)")
    .configureHelp({ sortSubcommands: false })
    .addHelpText("after", HELP.seatrial);
  for (const add of [
    addInit,
    addRun,
    addWorker,
    addCheck,
    addServe,
    addPlay,
    addReplay,
    addBugs,
    addCheckHistory,
    addSchedule,
    addList,
    addReport,
    addSchema,
  ])
    add(root, done);
  return root;
}

const suitesOption = () =>
  new Option("--suites <module>", "also load the suites that this module exports as SUITES (repeatable)").argParser(
    repeatedOption,
  );
const workersOption = () =>
  new Option("--workers <n>", "worker threads (default: one per core)").argParser(integerOption(1, 512));
const findingsOption = () =>
  new Option(
    "--findings <path...>",
    "your own known findings, beside those in scenarios/findings: files, or directories of files. A violation that a known finding explains does not count as one",
  );
const reportsOption = () => new Option("--reports <dir>", "directory for results and failure files").default("reports");

const scheduleOption = (description: string) =>
  new Option("--schedule <kind>", description).choices(["timed", "pct", "random"]);
const runTimeoutOption = () =>
  new Option("--run-timeout <duration>", "abort a run after this time, and report an internal error")
    .argParser(durationOption)
    .default(300, "5m");

/** The options that `run` and `report` share. */
function addReportingOptions(command: Command): void {
  command
    .option(
      "--min-coverage <percents>",
      "do not pass below these shares: 80 for lines, or lines=80,branches=70,functions=90,rules=95,situations=100",
    )
    .option(
      "--baseline <file>",
      "an earlier result of --json: mark what is new, and do not pass if coverage has dropped",
    )
    .option("--verbose", "print every suite in detail, with all known findings and gaps");
}

function addInit(root: Command, done: Done): void {
  const command = root
    .command("init")
    .summary("write a first simulation for the project in this directory")
    .description(
      "Finds the program that your project starts, and writes a simulation in which three hosts run it. Changes no file that exists.",
    )
    .argument("[file]", "the main file of your program (default: what package.json starts)");
  command.action((file: string | undefined) =>
    done(async () => (await import("./commands/init.ts")).initCommand(file))(),
  );
}

function addRun(root: Command, done: Done): void {
  const command = root
    .command("run")
    .summary("look for violations, and save each one as a small scenario")
    .description(
      "Runs the corpus of each suite first (earlier failures and named scenarios), then generated scenarios. Shrinks and saves each violation. Seed, profile and run number decide everything that happens in a run; workers, shards and machines do not.",
    )
    .argument("[suite...]", "the suites to run, or files that define some with simulate (default: all)")
    .option(
      "--profile <name>",
      "how many runs to make, and how large: smoke, quick, ci, … (seatrial list shows all)",
      "quick",
    )
    .addOption(
      new Option("--runs <n>", "generated runs of each suite (default: set by the profile)").argParser(
        integerOption(0, 1e9),
      ),
    )
    .addOption(
      new Option("--seed <n>", "seed of all runs (default: 1 if CI is set, otherwise random and printed)").argParser(
        seedOption,
      ),
    )
    .addOption(workersOption())
    .addOption(
      new Option("--shard <i/n>", "make only part i of n of the generated runs; part 1 also runs the corpus").argParser(
        shardOption,
      ),
    )
    .option(
      "--queue <url>",
      "let workers on other machines make the generated runs: the address of a Redis, such as redis://queue:6379",
    )
    .addOption(
      new Option(
        "--time <duration>",
        "time for each suite, such as 90s or 10m. Without --runs, makes as many runs as fit",
      ).argParser(durationOption),
    )
    .option("--bail", "stop at the first violation")
    .option("--scenario <path...>", "run only these scenario or failure files, or directories of them")
    .addOption(scheduleOption("how every generated run chooses its next event: by time, by PCT, or at random"))
    .option(
      "--manifests <path>",
      "start every generated cluster with these Kubernetes manifests: a file, or a directory with .yaml, .yml and .json files at any depth",
    )
    .addOption(findingsOption())
    .option("--no-corpus", "skip earlier failures and named scenarios")
    .option("--no-shrink", "save violations without shrinking them")
    .option("--html", "write a page beside each failure file: it shows the run, and runs it again with your changes")
    .option("--self-check", "make each run twice; if the two differ, report the first event that does")
    .option("--coverage", "also measure lines and branches, print the gaps, and write lcov and Cobertura files")
    .addOption(runTimeoutOption())
    .addOption(reportsOption());
  addReportingOptions(command);
  for (const { name, description } of REPORTERS) command.option(`--${name} <file>`, description);
  command.addOption(suitesOption()).addHelpText("after", HELP.run);
  command.action((names: string[]) =>
    done(async () => (await import("./commands/run.ts")).runCommand(names, command.opts()))(),
  );
}

function addWorker(root: Command, done: Done): void {
  const command = root
    .command("worker")
    .summary("make runs for campaigns on other machines")
    .description(
      "Waits for campaigns that were started with run --queue, and makes runs for them until it is interrupted. Start one on each machine. They can come and go at any time.",
    )
    .argument("<url>", "the address of a Redis, such as redis://queue:6379")
    .addOption(workersOption())
    .addHelpText("after", HELP.worker);
  command.action((address: string) =>
    done(async () => (await import("./commands/worker.ts")).workerCommand(address, command.opts()))(),
  );
}

function addCheck(root: Command, done: Done): void {
  const command = root
    .command("check")
    .summary("say what happens to your Kubernetes manifests when things break")
    .description(
      "Applies manifests to a simulated cluster, at Kubernetes' own durations. Says for each object whether it runs, and if not, why; then lets nodes, zones, pods and rollouts fail, and says how long each service gives no answer.",
    )
    .argument("<path...>", "manifests: files, folders, or - for standard input")
    .option("-n, --namespace <name>", "where objects go that name no namespace (default: default)")
    .option(
      "--nodes <file...>",
      "the nodes, from kubectl get nodes -o yaml (default: a plain cluster with enough room)",
    )
    .addOption(
      new Option(
        "--incidents <names>",
        "only these incidents, with commas between them; none: only the calm start",
      ).argParser((text) => (text === "none" ? [] : text.split(",").map((name) => name.trim()))),
    )
    .addOption(
      new Option("--max-outage <duration>", "fail if a service gives no answer for longer, such as 30s").argParser(
        durationOption,
      ),
    )
    .option("--expect <file>", "limits per service and incident (default: the seatrial.expect beside the manifests)")
    .option("--baseline <file>", "an earlier result of --json: fail only for what is worse than there")
    .option("--html <file>", "write a page: what each incident did to services, nodes and pods, and when")
    .option(
      "--fix",
      "look for the smallest change to the manifests that keeps the services up, and print it as patches",
    )
    .option("--patches <folder>", "write what --fix finds as a component of kustomize")
    .option("--json <file>", "write the result as JSON")
    .option("--junit <file>", "write JUnit XML for a CI server")
    .option("--markdown <file>", "write Markdown for the comment of a pull request")
    .addOption(workersOption())
    .addHelpText("after", HELP.check);
  command.action((paths: string[]) =>
    done(async () => (await import("./commands/check.ts")).checkCommand(paths, command.opts()))(),
  );
}

function addServe(root: Command, done: Done): void {
  const command = root
    .command("serve")
    .summary("serve a whole Kubernetes cluster for tests, behind the real API")
    .description(
      "Starts a simulated cluster (API server, controllers, scheduler, nodes) and serves its API on this machine, for kubectl, operators and their tests. Time passes as fast as the cluster has something to do. Ends with Ctrl-C, and records what clients did.",
    )
    .option("--kubeconfig <file>", "where to write how clients reach it", "kubeconfig")
    .option("--manifests <path...>", "objects that it begins with: files, or directories of files")
    .option(
      "--nodes <file...>",
      "its nodes, from kubectl get nodes -o yaml (default: a plain cluster with enough room)",
    )
    .addOption(
      new Option(
        "--bare",
        "only the API, as envtest has it, for tests that play the controllers themselves: no controllers, scheduler or nodes",
      ).conflicts("nodes"),
    )
    .addOption(
      new Option("--port <n>", "the port to listen on (default: a free one)")
        .argParser(integerOption(1, 65_535))
        .default(0),
    )
    .addOption(
      new Option("--speed <speed>", "how fast its time passes: 1 for real time, 10 for ten times as fast, or ahead")
        .argParser(speedOption)
        .default("ahead"),
    )
    .option("--record <file>", "where to write what happens, for seatrial replay", "reports/served.json")
    .option("--open", "open the page that shows the cluster in a browser")
    .addHelpText("after", HELP.serve);
  command.action(() => done(async () => (await import("./commands/serve.ts")).serveCommand(command.opts()))());
}

function addPlay(root: Command, done: Done): void {
  const command = root
    .command("play")
    .summary("use and break a living Kubernetes cluster in a browser")
    .description(
      "Writes a page with a whole simulated cluster in it. Apply manifests, type commands of kubectl, take nodes away and cut links, at up to a thousand times real time, and save what you did as a scenario. The page needs no server and no network.",
    )
    .argument("[path...]", "manifests that the cluster begins with: files or folders (default: a small example)")
    .option(
      "--nodes <file...>",
      "its nodes, from kubectl get nodes -o yaml (default: a plain cluster with enough room)",
    )
    .addOption(
      new Option("--masters <n>", "how many hosts its control plane has").argParser(integerOption(1, 5)).default(1),
    )
    .addOption(new Option("--seed <n>", "decides latencies and other chance").argParser(seedOption).default(1))
    .option("--html <file>", "where to write the page", "reports/play.html")
    .option("--open", "open the page")
    .addHelpText("after", HELP.play);
  command.action((paths: string[]) =>
    done(async () => (await import("./commands/play.ts")).playCommand(paths, command.opts()))(),
  );
}

function addReplay(root: Command, done: Done): void {
  const command = root
    .command("replay")
    .summary("run one scenario again, and show what led to its violation")
    .description(
      "Runs a failure file, a scenario file or one run of a campaign again. Shows the verdict and what led to a violation, and for a failure file whether the run is still the recorded one. A failure file of a seeded bug runs with that bug.",
    )
    .argument("[file|seed]", "a failure file, a scenario file, or (with --run) the seed of a campaign")
    .option("--suite <name>", "with --run: the suite")
    .addOption(new Option("--seed <n>", "with --run: the campaign's seed").argParser(seedOption))
    .addOption(new Option("--run <n>", "the number of a run in its campaign").argParser(integerOption(0, 1e9)))
    .option("--profile <name>", "with --run: the campaign's profile", "quick")
    .addOption(scheduleOption("with --run: the campaign's schedule"))
    .option("--manifests <path>", "with --run: the campaign's manifests")
    .option("--inline <scenario>", "a whole scenario in one word, as reports print it")
    .addOption(
      new Option("--check <digest>", "refuse to run any other scenario than the one of a report").argParser(
        checkOption,
      ),
    )
    .option("--shrink", "first remove the faults and operations that the violation does not need")
    .option("--no-shrink", "with --save: keep the scenario as it is")
    .option("--trace", "also print the trace: who did what, one line per event")
    .option("--tail <n>", "also print the last n lines of the trace", integerOption(1, 1e9))
    .option("--all", "with --trace or --tail: include heartbeats, renewals and acknowledgements")
    .option("--json", "print whole events as JSON, one per line; everything else goes to standard error")
    .option("--trace-file <file>", "write every event to a file, as text or (with --json) as JSON")
    .option("--html <file>", "write a page that shows the run, and runs it again with your changes")
    .option(
      "--save [file]",
      "shrink the scenario and keep it as a regression test, by default in scenarios/SUITE; any file but a .yaml gets the whole scenario as JSON",
    )
    .addOption(runTimeoutOption())
    .addOption(findingsOption())
    .addOption(suitesOption())
    .addHelpText("after", HELP.replay);
  command.action((file: string | undefined) =>
    done(async () => (await import("./commands/replay.ts")).replayCommand(file, command.opts()))(),
  );
}

function addBugs(root: Command, done: Done): void {
  const command = root
    .command("bugs")
    .summary("plant known bugs in the models, and check that the properties find them")
    .description(
      "Plants each bug of scenarios/bugs in the models, separately. Makes runs until one violates a property with the bug and holds without it; then shrinks, saves and replays that run. The number of workers does not change which run finds a bug.",
    )
    .argument("[id...]", "the bugs to look for (default: all)")
    .addOption(
      new Option("--seconds <n>", "give up on a bug after this many seconds").argParser(durationOption).default(60),
    )
    .addOption(new Option("--runs <n>", "give up on a bug after this many runs").argParser(integerOption(1, 1e9)))
    .addOption(new Option("--seed <n>", "seed of all runs").argParser(seedOption).default(1))
    .option("--profile <name>", "profile for bugs whose file names none", "quick")
    .option("--no-shrink", "save violations without shrinking them")
    .option("--record <file>", "add to this file which run found each bug")
    .option(
      "--recorded <file>",
      "try each bug's run from a file of --record first, and search only if it finds nothing",
    )
    .addOption(workersOption())
    .addOption(reportsOption())
    .option("--json <file>", "write the table as JSON (seatrial schema bugs describes it)")
    .addOption(suitesOption())
    .addHelpText("after", HELP.bugs);
  command.action((ids: string[]) =>
    done(async () => (await import("./commands/bugs.ts")).bugsCommand(ids, command.opts()))(),
  );
}

function addCheckHistory(root: Command, done: Done): void {
  const command = root
    .command("check-history")
    .summary("check whether recorded histories are linearizable")
    .description(
      "Reads the calls that clients made to a real system, with their answers. Says whether some order explains every answer, if each call takes effect at one moment between its start and its answer.",
    )
    .argument("<file...>", "histories: Jepsen logs, EDN, JSON or CSV; the format is detected")
    .addOption(
      new Option("--model <name>", "how the recorded object should behave (required)").choices([
        "register",
        "cas-register",
        "kv",
        "mutex",
        "set",
        "queue",
        "txn",
        "etcd",
      ]),
    )
    .option("--initial <value>", "the first value of each register, as the file would write it (default: nothing)")
    .addOption(
      new Option("--isolation <level>", "for transactions: the level that has to hold")
        .choices(["strict-serializable", "serializable", "snapshot-isolation", "read-committed", "read-uncommitted"])
        .default("strict-serializable"),
    )
    .option("--strict-cas", "a cas that fails without an error found another value (default: it only did not happen)")
    .addOption(
      new Option("--time-limit <duration>", "stop after this time, and leave the file undecided")
        .argParser(durationOption)
        .default(60, "60s"),
    )
    .addOption(
      new Option(
        "--memory-limit <size>",
        "stop when reading and checking need more memory, and leave the file undecided",
      )
        .argParser(sizeOption)
        .default(2 ** 30, "1GiB"),
    )
    .option("--html <file>", "write a page that shows the calls around each violation")
    .option("--json <file>", "write verdicts and evidence as JSON (seatrial schema histories describes it)")
    .addHelpText("after", HELP.checkHistory);
  command.action((files: string[]) =>
    done(async () => (await import("./commands/check-history.ts")).checkHistoryCommand(files, command.opts()))(),
  );
}

function addSchedule(root: Command, done: Done): void {
  const files = (name: string, what: string) =>
    new Option(`--${name} <file...>`, what).makeOptionMandatory().argParser(repeatedOption);
  const command = root
    .command("schedule")
    .summary("say which node the Kubernetes scheduler gives each pod, and why")
    .description(
      "Decides for your manifests as the Kubernetes scheduler (1.36) would: which node each pod gets, why the other nodes are refused, and how each plugin scores them. Pods with spec.nodeName are already running. The others are placed one by one, highest priority first.",
    )
    .addOption(files("nodes", "the nodes, from kubectl get nodes -o yaml (or json)"))
    .addOption(
      files(
        "pods",
        "the pods, and everything else that matters to them: claims, volumes, classes, services, budgets, namespaces",
      ),
    )
    .option("--explain", "also print the answer of every node, and its score from each plugin")
    .option("--json <file>", "write all answers and scores as JSON")
    .option("--config <file>", "a KubeSchedulerConfiguration (kubescheduler.config.k8s.io/v1)")
    .option(
      "--all-plugins",
      "ask every filter about every node, even after one has refused it, and score every node that fits",
    )
    .addHelpText("after", HELP.schedule);
  command.action(() => done(async () => (await import("./commands/schedule.ts")).scheduleCommand(command.opts()))());
}

function addList(root: Command, done: Done): void {
  const command = root
    .command("list")
    .description(
      "list suites with their properties, profiles and scenarios, known findings, seeded bugs, and kinds of fault",
    )
    .argument("[suite...]", "only these suites")
    .option("--json", "print JSON")
    .addOption(findingsOption())
    .addOption(suitesOption());
  command.action((names: string[]) =>
    done(async () => (await import("./commands/list.ts")).listCommand(names, command.opts()))(),
  );
}

function addReport(root: Command, done: Done): void {
  const command = root
    .command("report")
    .summary("show a result and its coverage; add up the parts of a campaign")
    .description(
      "Prints a result that run has written, in any format. Adds up the results of all parts of a campaign (run --shard).",
    )
    .argument("[file...]", "results written by run --json (default: the last run)")
    .addOption(
      new Option("--format <format>", "output format")
        .choices(["text", "html", ...REPORTERS.map(({ name }) => name)])
        .default("text"),
    )
    .option("--out <file>", "write to a file instead of printing")
    .option("--exit-code", "exit with the verdict, as run does (default: 0 whenever the report could be made)")
    .option("--part", "judge one part of a campaign by itself, instead of reporting the others as missing")
    .option("--suite <name...>", "show the coverage of these suites only")
    .addOption(reportsOption());
  addReportingOptions(command);
  command.addHelpText("after", HELP.report);
  command.action((files: string[]) =>
    done(async () => (await import("./commands/report.ts")).reportCommand(files, command.opts()))(),
  );
}

function addSchema(root: Command, done: Done): void {
  const command = root
    .command("schema")
    .summary("print the JSON Schema of a file format")
    .description(
      "Prints the JSON Schema of scenario files, failure files, results of run, bugs and check-history, or seeded bugs.",
    )
    .argument("<what>", "scenario, failure, result, bugs, histories or bug")
    .option("--suite <name>", "for scenario: the suite", "raft")
    .addOption(suitesOption());
  command.action((what: string) =>
    done(async () => (await import("./commands/schema.ts")).schemaCommand(what, command.opts()))(),
  );
}
