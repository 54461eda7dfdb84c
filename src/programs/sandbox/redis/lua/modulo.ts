// `%` as Lua 5.1 computes it. fengari's modules copy this function when they load, so this file must load before them.
import llimits from "fengari/src/llimits.js";

llimits.luai_nummod = (_state: unknown, a: number, b: number) => a - Math.floor(a / b) * b;
