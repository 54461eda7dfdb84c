id: U03
title: The shop sells what it does not have
suite: stock
source: a test
violates: [stock/not-negative]
faults: none
edits:
  - { file: 043153c9/stock.mjs, find: amount <= turn.state.left, replace: turn.state.left > 0 }
