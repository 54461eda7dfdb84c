id: S05
title: Victims are deleted without the condition DisruptionTarget
suite: scheduler
source: kubernetes concepts, Disruptions, Pod disruption conditions
violates: [scheduler/requests-follow-decisions]
faults: none
edits:
  - file: models/scheduler/preempting.ts
    find: "    victims,\n    marked: false,"
    replace: "    victims,\n    marked: true,"
