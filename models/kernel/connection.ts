import type { RequestId } from "./machine.ts";

/**
 * A connection error that a process receives. It comes from the kernel of the peer's host, not from the peer process
 * itself.
 */
export type ConnectionMessage =
  /**
   * The peer process is not running, so the request with this id (a call or a watch) did not reach it: ECONNREFUSED.
   */
  | { readonly kind: "connectionRefused"; readonly id: RequestId }
  /**
   * The peer process has exited. Its pending requests get no further replies, but they may have taken effect: EOF,
   * ECONNRESET.
   */
  | { readonly kind: "connectionReset" };
