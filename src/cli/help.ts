/** The longer texts of `--help`, which follow the lists of options. */

const EXIT_STATUS = `
Exit status:
  0  all properties hold       3    undecided; the reason is above the verdict
  1  a property is violated    4    internal error, --run-timeout, or an unwritable report
  2  wrong usage or input      130  interrupted; violations found so far are saved`;

/** The texts by the name of their command. */
export const HELP: Readonly<Record<string, string>> = {
  seatrial: `
Examples:
  seatrial run raft --seed 1 --runs 100          run a built-in suite
  seatrial run my-protocol.ts --time 10m --bail  run your own simulation until it fails
  seatrial run --junit out.xml --coverage        write reports for CI
  seatrial replay reports/failures/raft-….json   show what led to a violation
  seatrial report                                show the last result and its coverage
  seatrial verify my-protocol.ts                 check all states within bounds
  seatrial init                                  write a simulation of the project in this directory

seatrial COMMAND --help lists a command's options. The manual begins at docs/README.md in the package.
${EXIT_STATUS}`,

  run: `
Examples:
  seatrial run my-protocol.ts --bail --html  the simulations of a file, until one fails
  seatrial run raft --profile ci --seed 7    the same 10,000 runs on every machine
  seatrial run raft --shard 2/4 --seed 7     the second quarter of the runs with this seed
  seatrial run --base origin/main            fail only for violations that this revision does not have
  seatrial run my-protocol.ts --pull-request the whole CI job; outside GitHub and GitLab, add --base
  seatrial run raft --coverage               also list the lines and branches that no run reached
${EXIT_STATUS}`,

  verify: `
Examples:
  seatrial verify my-protocol.ts               wider and wider bounds, then runs and walks, for 30 s
  seatrial verify my-protocol.ts --time 10m
  seatrial verify my-protocol.ts --bounds requests=3 --bounds requests=2,timers=2,crashes=1
                                               two searches, however long they take
  seatrial verify raft control-plane           the small worlds of Raft and of each controller
${EXIT_STATUS}`,

  worker: `
Examples:
  seatrial worker redis://queue:6379
  seatrial worker rediss://:PASSWORD@queue:6380/1 --workers 8

Commands and workers need the same key in the environment variable SEATRIAL_QUEUE_KEY. A worker runs only jobs that are
signed with it. Make a key with: openssl rand -hex 32

Exit status: 0 after an interrupt, 2 without a key, when Redis cannot be reached, or when this worker cannot take part:
it has another version of seatrial, or cannot load the suites of the campaign.`,

  check: `
Examples:
  seatrial check k8s/
  seatrial check ./chart -f prod.yaml --nodes nodes.yaml --max-outage 30s
  seatrial check k8s/ --incidents node-drained,rollout --json out.json
  seatrial check k8s/ --baseline base.json --sarif check.sarif
  seatrial check k8s/ --fix

Exit status:
  0  nothing fails; without --max-outage, seatrial.expect or --baseline, downtime is only reported
  1  an object does not work, is refused by the API, or is worse than its limit or the baseline
  2  wrong usage, or a file that cannot be read
  3  nothing can be simulated, a requested incident cannot run, a limit is undecided,
     or an old baseline cannot tell what is new`,

  play: `
Examples:
  seatrial play                        a small shop on six nodes
  seatrial play k8s/ --masters 3 --open

Exit status: 0 when the page is written, 2 when a file is invalid.`,

  serve: `
Examples:
  seatrial serve --kubeconfig ./kubeconfig --manifests k8s/ &
  KUBECONFIG=./kubeconfig kubectl get pods -A -w

A line that begins with "Ready" says that clients can begin. The kubeconfig is there then, too.
For an operator's envtest suite, use seatrial envtest.`,

  envtest: `
Examples:
  KUBEBUILDER_ASSETS=$(npx seatrial envtest) go test ./...

Exit status: 0 when the programs are written, 2 when the folder cannot be written or has another kube-apiserver or etcd.`,

  replay: `
Examples:
  seatrial replay reports/failures/raft-….json            what led to the violation
  seatrial replay reports/failures/raft-….json --tail 40  and the last 40 lines of the trace
  seatrial replay scenarios/raft/….yaml --trace           and the whole trace
  seatrial replay reports/failures/raft-….json --save     and keep it as a regression test in scenarios/raft
  seatrial replay reports/failures/raft-….json --known BUG-7
                                                          and record it as a known bug, which fails no campaign
  seatrial replay reports/failures/raft-….json --break-at 1234
                                                          wait for a debugger, and stop before event 1234
  seatrial replay 7 --suite raft --profile ci --run 1234 --shrink
                                                          run 1234 of "seatrial run raft --profile ci --seed 7"

For a failure in a log or report, use the command that it prints. That command repeats all options that decide the
scenario, and its --check refuses any other scenario.

Exit status: 0 when all properties hold, when the file expects the violation, or when a known finding explains it;
1 when a property is violated, or the run does not end as its file expects; 2 when the file is invalid, or --check
finds another scenario; 3 when the run is undecided; 4 after an internal error.`,

  bisect: `
Examples:
  git bisect start HEAD v1.0
  git bisect run npx seatrial bisect reports/failures/raft-….json

Exit status:
  0  good: the scenario holds, and no variation violates the property
  1  bad: the scenario or a variation violates the property
  125  skip: the scenario does not fit this commit, is undecided, or has another violation; or too few variations hold
  128  wrong usage or an internal error, which ends the bisection`,

  "update-edits": `
Examples:
  npx seatrial update-edits
  npx seatrial update-edits findings.yaml --since origin/main

Exit status: 0 when all edits apply; 2 when some have to be updated by hand.`,

  report: `
Examples:
  seatrial report                                   the last result, and its gaps in coverage
  seatrial report --suite raft --verbose            which rules of Raft ran under which faults
  seatrial report part-*.json                       the verdict of a whole campaign; a missing shard leaves it undecided
  seatrial report --series                          after a nightly run: its new, open and fixed failures
  seatrial report out.json --baseline main.json --min-coverage lines=80
  seatrial report out.json --format html --out campaign.html`,

  bugs: `
Exit status:
  0  every bug is found
  1  a bug is not found, or the fix of a known finding hides its stored counterexample;
     without ids, also when a safety or liveness property has found neither a bug nor a known finding
  4  a counterexample does not replay, or a file cannot be written`,

  mutate: `
Examples:
  seatrial mutate my-protocol.ts --min-score 80
  seatrial mutate my-protocol.ts --baseline baseline/mutants.json
  seatrial mutate raft --sample 50
  seatrial mutate control-plane --files models/controllers/job --sample 20 --runs 200
  seatrial mutate raft --mutant vote-0a1b2c3d           one mutant again, by the id in a report

Exit status:
  0  mutants were tested, and the score is at least --min-score
  1  the score is lower, or a property is violated without a mutant
  2  wrong usage or input, or code that cannot be mutated
  3  the campaign without mutants is undecided, no mutant was killed and none survived,
     or the test is weaker than in --baseline
  4  internal error      130  interrupted`,

  "check-history": `
Models:
  register      read, write
  cas-register  the same, and cas [old new]
  kv            get, put, append, delete and cas by key
  mutex         acquire, release
  set           add, read: all that was added is there when the set is read
  queue         enqueue, dequeue, drain: each element comes out once; a drain or an empty dequeue leaves none; in any order
  txn           transactions [[:r :x nil] [:w :y 1]] over registers, or [:append :y 1] over lists
  etcd          reports of etcd's robustness tests (cat client-*/operations.json > history.json)
Values are any data; nil or null is nothing. If events have a key, or values are [key value] as in jepsen.independent,
each key is an object of its own.

For transactions, the verdict is on --isolation, and names the strongest level that holds. Every write to a key should
have a value of its own; otherwise only short histories can be decided.

Formats:
  Jepsen log  INFO  jepsen.util - 0 :invoke :write 3        a whole jepsen.log, or lines of history.txt
  EDN         {:process 0, :type :ok, :f :get, :key "a", :value "x"}
  JSON lines  {"process":"c1","type":"invoke","f":"put","key":"a","value":"1"}        or in an array
              {"process":"c1","type":"ok","f":"put"}
  calls       {"client":1,"op":"put","key":"a","value":"1","start":100,"end":110}     one record for each call
  CSV         the same, with the names of the fields on the first line

A process makes one call at a time, and each invoke gets at most one answer:
  ok    the call succeeded; for a read, this event has the value
  fail  the call did not happen
  info  unknown: the call may take effect at any later time, or never, as if there were no answer

Events are in the order of their lines. Without an index, a time that goes back puts them in the order of time.
Records of whole calls, in JSON or CSV, are ordered by their times alone.
Lines of the nemesis, other fields, and the other messages of a whole jepsen.log are ignored. A file is refused when it
has any other line or value that is not understood, or an index that does not increase. In a log, EDN or JSON lines, a
cut-off last line is left out. A history that never observes its writes is undecided.

Examples:
  seatrial check-history etcd.log --model cas-register
  seatrial check-history a.edn b.edn --model kv --time-limit 10m --memory-limit 4GiB --json out.json

Exit status:
  0  all histories fit the model       2  wrong usage, or an invalid file; the other files are still checked
  1  one does not                      3  undecided, as when a limit was reached, or no call observed the state`,

  schedule: `
Where several nodes are equally good, the real scheduler picks one at random; this command picks the first.
From 100 nodes on, it looks at a part of them, as the real scheduler does (percentageOfNodesToScore); --all-plugins
looks at all. Where a pod preempts others, these disappear at once, and the pod is tried again.

Examples:
  kubectl get nodes -o yaml > nodes.yaml
  kubectl get pods,pvc,services,rs -A -o yaml > there.yaml
  kubectl get pv,sc,ns,priorityclasses -o yaml > more.yaml
  seatrial schedule --nodes nodes.yaml --pods there.yaml --pods more.yaml --pods new.yaml --explain

Exit status:
  0  answered, even if some pods fit on no node    2  wrong usage, or an invalid file`,
};
