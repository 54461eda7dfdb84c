/** The API's messages about addresses and blocks that it refuses (apimachinery pkg/util/validation/ip.go). */
import { formatAddress, isIPv4Mapped, parseAddress, parseAddressSloppy, unmapped } from "./address.ts";
import { formatCidr, parseCidrSloppy, parsePrefix } from "./cidr.ts";

const NOT_AN_IP = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";
const NOT_A_CIDR = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";
const MAPPED = "must not be an IPv4-mapped IPv6 address";
const NONE: readonly string[] = [];

/**
 * Checks an address in a field of the core group (IsValidIPForLegacyField). Leading zeros and IPv4 addresses within
 * IPv6 are refused only if `strict`, the feature StrictIPCIDRValidation, is on.
 */
export function legacyIpErrors(value: string, strict = true): readonly string[] {
  const sloppy = parseAddressSloppy(value);
  if (sloppy === null) return [NOT_AN_IP];
  if (!strict) return NONE;
  const address = parseAddress(value);
  if (address === null) return ["must not have leading 0s"];
  return isIPv4Mapped(address) ? [MAPPED] : NONE;
}

/** Checks an address in a newer field, which must have the canonical form (IsValidIP). */
export function ipErrors(value: string): readonly string[] {
  const legacy = legacyIpErrors(value);
  if (legacy.length > 0) return legacy;
  const canonical = formatAddress(parseAddress(value)!);
  return canonical === value ? NONE : [`must be in canonical form (${JSON.stringify(canonical)})`];
}

/** Checks a block in a field of the core group (IsValidCIDRForLegacyField). */
export function legacyCidrErrors(value: string, strict = true): readonly string[] {
  const sloppy = parseCidrSloppy(value);
  if (sloppy === null) return [NOT_A_CIDR];
  if (!strict) return NONE;
  const errors: string[] = [];
  if (parsePrefix(value) === null) errors.push("must not have leading 0s in IP or prefix length");
  else if (isIPv4Mapped(sloppy.address)) errors.push(MAPPED);
  if (sloppy.cidr.base !== sloppy.address.bits) errors.push("must not have bits set beyond the prefix length");
  return errors;
}

/** Checks a block in a newer field, which must have the canonical form (IsValidCIDR). */
export function cidrErrors(value: string): readonly string[] {
  const legacy = legacyCidrErrors(value);
  if (legacy.length > 0) return legacy;
  const canonical = formatCidr(parseCidrSloppy(value)!.cidr);
  return canonical === value ? NONE : [`must be in canonical form (${JSON.stringify(canonical)})`];
}

/** Checks an address with the prefix length of its network, which must have the canonical form (IsValidInterfaceAddress). */
export function interfaceAddressErrors(value: string): readonly string[] {
  const sloppy = parseCidrSloppy(value);
  if (sloppy === null) return ["must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)"];
  const { address, cidr } = sloppy;
  const prefix = isIPv4Mapped(address) && cidr.prefix > 32 ? cidr.prefix - 96 : cidr.prefix;
  const canonical = `${formatAddress(unmapped(address))}/${prefix}`;
  return canonical === value ? NONE : [`must be in canonical form (${JSON.stringify(canonical)})`];
}
