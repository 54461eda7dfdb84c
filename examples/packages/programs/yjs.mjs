import * as Y from "yjs";

const a = new Y.Doc();
const b = new Y.Doc();
a.getText("t").insert(0, "hello");
b.getText("t").insert(0, "world ");
Y.applyUpdate(a, Y.encodeStateAsUpdate(b));
Y.applyUpdate(b, Y.encodeStateAsUpdate(a));
console.log(a.getText("t").toString() === b.getText("t").toString());
process.exit(0);
