import type { LeaseId } from "../store/types.ts";
import type { ClientState } from "./types.ts";

const BOOTS = 2 ** 33;
const LEASES = 2 ** 12;

/**
 * Returns the id of the client's next lease. Of its 53 bits, 8 identify the client, 33 hold its boot time in
 * microseconds (up to 2.4 hours), and 12 count the leases since the boot. In a longer run two leases may get the same
 * id; the store then rejects the second grant, and the client picks another id.
 */
export function nextLeaseId(state: ClientState): LeaseId {
  const { config, bootedAt, leases } = state;
  return (clientNumber(config.id) * BOOTS + (bootedAt % BOOTS)) * LEASES + ((leases + 1) % LEASES);
}

/** The number at the end of a client's name, or a hash of a name without one. */
function clientNumber(id: string): number {
  const digits = /\d+$/.exec(id);
  if (digits !== null) return Number(digits[0]) % 256;
  let number = 0;
  for (let i = 0; i < id.length; i++) number = (number * 31 + id.charCodeAt(i)) % 256;
  return number;
}
