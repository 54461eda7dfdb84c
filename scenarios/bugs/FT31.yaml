id: FT31
title: "The count of failed liveness probes survives the restart of the container, so one failure kills the new one"
suite: control-plane
source: "kubernetes#53530"
violates: [node/stops-have-a-reason]
faults: none; a new container fails its first liveness probe
edits:
  - file: models/kubelet/probes.ts
    find: "    if (running?.state !== \"running\") continue;\n"
    replace: "    if (running?.state !== \"running\") {\n      probes.push(...worker.probes.filter((old) => old.container === container.name && old.probe === \"liveness\" && old.onHold));\n      continue;\n    }\n"
  - file: models/kubelet/probes.ts
    find: "  const result = keptResult(turn, worker, probe, running) ?? INITIAL[probe];\n"
    replace: "  const result = keptResult(turn, worker, probe, running) ?? INITIAL[probe];\n  const old = worker.probes.find((one) => one.container === container.name && one.probe === probe && probe === \"liveness\" && one.onHold);\n"
  - file: models/kubelet/probes.ts
    find: "    last: \"\",\n    run: 0,"
    replace: "    last: old?.last ?? \"\",\n    run: old?.run ?? 0,"
