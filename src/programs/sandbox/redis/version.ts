/** The version that this Redis reports. What later ones have added is a gap: see `gaps.ts`. */
export const VERSION = "7.4.0";
