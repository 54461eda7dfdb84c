/**
 * Minimal type declarations for fengari, a Lua interpreter that ships no type definitions. Its functions are those of
 * Lua's C API.
 */
declare module "fengari" {
  // biome-ignore lint/suspicious/noExplicitAny: a few hundred functions on a stack
  const fengari: any;
  export default fengari;
}

declare module "fengari/src/*.js" {
  // biome-ignore lint/suspicious/noExplicitAny: the internals of its virtual machine
  const internals: any;
  export default internals;
}
