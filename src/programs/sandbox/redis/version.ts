/** The version that this Redis reports. Features of later versions are reported as unsupported: see `gaps.ts`. */
export const VERSION = "7.4.0";
