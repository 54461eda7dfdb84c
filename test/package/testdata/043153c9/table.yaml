name: table
program: ../b762459c/table.cjs
nodes: 2
faults: [crash]
chaosMs: 1000
settleMs: 1000
keyValue:
  write: { method: PUT, path: /$(KEY)/$(VALUE) }
  read: { path: /$(KEY) }
