name: table
program: table.cjs
nodes: 2
faults: [pause]
chaosMs: 1000
settleMs: 1000
keyValue:
  write: { method: PUT, path: /$(KEY)/$(VALUE) }
  read: { path: /$(KEY) }
