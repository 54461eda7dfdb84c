title: The power fails before a new member has synced the first pages of its backend
suite: store
module: seatrial:real?suite=store
# With most seeds, the whole file is lost, which does no harm.
seed: 6

system: { members: 1, clients: 1, coldStart: true }

faults:
  - { kind: crash, target: m1, torn: true, downMs: 100, on: { effect: persist, detail: file sync, edge: before } }

phases: { chaosMs: 1000 }

expect: { verdict: violated, finding: new-backend-is-torn, property: real/members-do-not-crash }
