id: S17
title: A rejected pod remembers only the plugin that refused the first node
suite: scheduler
source: kubernetes pkg/scheduler/framework/types.go, Diagnosis.AddPluginStatus
violates: [scheduler/filters-are-exact]
faults: none
edits:
  - file: models/scheduler/attempt.ts
    find: '    names.add(plugin);'
    replace: '    if (names.size === 0) names.add(plugin);'
