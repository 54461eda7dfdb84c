/** The arguments and options of the commands that work on a Kubernetes cluster. */
import { Argument, type Command, Option } from "commander";
import {
  integerOption,
  limitOption,
  nodesOption,
  repeatedOption,
  seedOption,
  speedOption,
  workersOption,
} from "./options.ts";

export function addCheck(root: Command): Command {
  return root
    .command("check")
    .summary("measure the downtime of your Kubernetes manifests under faults")
    .description(
      "Applies manifests to a simulated cluster, at Kubernetes' own durations. Reports whether each object becomes ready, and if not, why. Then injects failures of nodes, zones, pods and rollouts, and reports the downtime of each service.",
    )
    .argument("<path...>", "manifests: files, folders, Helm charts, kustomizations, or - for standard input")
    .option("-n, --namespace <name>", "the namespace of objects that name none (default: default)")
    .option("-f, --values <file>", "values for a Helm chart (repeatable)", repeatedOption)
    .option("--set <key=value>", "a value for a Helm chart (repeatable)", repeatedOption)
    .option("--release <name>", "the name of the Helm release (default: the name of the chart)")
    .addOption(nodesOption())
    .addOption(
      new Option(
        "--incidents <names>",
        "only these incidents, with commas between them; none: only the steady state",
      ).argParser((text) => (text === "none" ? [] : text.split(",").map((name) => name.trim()))),
    )
    .option("--max-outage <duration>", "fail if the downtime of a service is longer, such as 30s", limitOption)
    .option("--expect <file>", "limits per service and incident (default: the seatrial.expect beside the manifests)")
    .option("--baseline <file>", "an earlier result of --json: fail only for what is new or worse than there")
    .option("--verbose", "print all risks, notes, guesses, tables and timelines")
    .option("--html <file>", "write a page: what each incident did to services, nodes and pods, and when")
    .option(
      "--fix",
      "look for the smallest change to the manifests that keeps the services up, and print it as patches",
    )
    .option("--patches <folder>", "write what --fix finds as a component of kustomize")
    .option("--json <file>", "write the result as JSON")
    .option("--junit <file>", "write JUnit XML for a CI server")
    .option("--markdown <file>", "write Markdown for the comment of a pull request")
    .option("--sarif <file>", "write SARIF, so that code scanning shows the risks on the lines of a pull request")
    .addOption(workersOption());
}

export function addServe(root: Command): Command {
  return root
    .command("serve")
    .summary("serve a whole Kubernetes cluster for tests, behind the real API")
    .description(
      "Starts a simulated cluster (API server, controllers, scheduler, nodes) and serves its API on this machine, for kubectl, operators and their tests. Its clock is the real one, but it skips the waits of rollouts and evictions. Ends with Ctrl-C, and records what clients did.",
    )
    .option("--kubeconfig <file>", "where to write the kubeconfig for clients", "kubeconfig")
    .option(
      "--service-account <namespace/name=file...>",
      "also write a kubeconfig for this service account, which may do only what its roles allow",
    )
    .option("--manifests <path...>", "its initial objects: files, directories of files, Helm charts or kustomizations")
    .addOption(nodesOption())
    .addOption(
      new Option(
        "--bare",
        "only the API, as envtest has it, for tests that play the controllers themselves: no controllers, scheduler or nodes",
      ).conflicts(["nodes", "assumeSecrets", "missingImages"]),
    )
    .option(
      "--assume-secrets",
      "start pods although a Secret or ConfigMap that they need is missing, for charts whose Jobs would create it",
    )
    .option(
      "--missing-images <pattern...>",
      "images that cannot be pulled; * at the beginning or end stands for any text",
    )
    .option("--port <n>", "the port to listen on (default: a free one)", integerOption(1, 65_535), 0)
    .option(
      "--speed <speed>",
      "how fast its time passes: 1 for real time, 10 for ten times as fast, or ahead: real time that skips the waits of rollouts and evictions",
      speedOption,
      "ahead",
    )
    .option("--record <file>", "where to write what happens, for seatrial replay", "reports/served.json")
    .option("--open", "open the page that shows the cluster in a browser");
}

export function addEnvtest(root: Command): Command {
  return root
    .command("envtest")
    .summary("let unchanged envtest suites use the API of serve --bare")
    .description(
      "Writes programs named kube-apiserver, etcd and kubectl into a folder, and prints that folder for KUBEBUILDER_ASSETS. Each environment that a suite starts is then a cluster of its own, as with serve --bare.",
    )
    .addArgument(
      new Argument("[program]", "run this program instead, as those in the folder do").choices([
        "kube-apiserver",
        "etcd",
      ]),
    )
    .argument("[flags...]", "the flags of that program, after --")
    .option("--dir <folder>", "where to write the programs (default: a folder in ~/.cache/seatrial)");
}

export function addPlay(root: Command): Command {
  return root
    .command("play")
    .summary("use a simulated Kubernetes cluster in a browser, and inject faults")
    .description(
      "Writes a page with a whole simulated cluster in it. Apply manifests, type commands of kubectl, take nodes away and cut links, at up to a thousand times real time, and save what you did as a scenario. The page needs no server and no network.",
    )
    .argument(
      "[path...]",
      "manifests that the cluster begins with: files, folders, Helm charts or kustomizations (default: a small example)",
    )
    .addOption(nodesOption())
    .option("--masters <n>", "how many hosts its control plane has", integerOption(1, 5), 1)
    .option("--seed <n>", "seed of latencies and other random choices", seedOption, 1)
    .option("--html <file>", "where to write the page", "reports/play.html")
    .option("--open", "open the page");
}

export function addSchedule(root: Command): Command {
  const files = (name: string, what: string) =>
    new Option(`--${name} <file...>`, what).makeOptionMandatory().argParser(repeatedOption);
  return root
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
      "ask every filter about every node, even after one has refused it, and score every node that fits; if no pod is pending, schedule each running pod again",
    );
}
