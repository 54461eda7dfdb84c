/** The number of unread bytes at which a writer blocks. It is the largest send buffer of Linux (`tcp_wmem` in tcp(7)). */
const BUFFER_BYTES = 4 << 20;
/** A reader reports its progress only after this many bytes, so most connections need no such message. */
const UPDATE_BYTES = BUFFER_BYTES / 4;
/**
 * The part of the unread bytes that the reader's host holds: a little less than Linux's initial receive buffer of 128 KiB
 * (`tcp_rmem`). The rest is still with the writer.
 */
const RECEIVED_BYTES = 128_000;

/** Returns the unread data that survives a reset. The end of the stream, a null, waits behind the writer's part. */
export function survivorsOfReset(unread: (Buffer | null)[]): (Buffer | null)[] {
  const chunks = unread.filter((bytes) => bytes !== null);
  const total = chunks.reduce((sum, { length }) => sum + length, 0);
  return total > RECEIVED_BYTES ? [Buffer.concat(chunks, RECEIVED_BYTES)] : unread;
}

/** Counts the bytes in the buffers of a TCP connection, as one of its ends knows them. */
export class FlowControl {
  /** The number of bytes that this end may still write. */
  room = BUFFER_BYTES;
  #unreported = 0;

  /** Counts bytes that this end has read. Returns the number of bytes to report to the peer now, which is mostly 0. */
  countRead(bytes: number): number {
    const total = this.#unreported + bytes;
    this.#unreported = total < UPDATE_BYTES ? total : 0;
    return total - this.#unreported;
  }
}
