/** The script with a call of `$$tick` in each function and loop. It has to end with an inline source map. */
export function instrument(script: string): string;
