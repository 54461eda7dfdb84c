export { type CasRegisterOp, casRegisterModel } from "./register.ts";
