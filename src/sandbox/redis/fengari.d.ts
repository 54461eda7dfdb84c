/** It has no types of its own. Its functions are those of Lua's C API. */
declare module "fengari" {
  // biome-ignore lint/suspicious/noExplicitAny: a few hundred functions on a stack
  const fengari: any;
  export default fengari;
}
