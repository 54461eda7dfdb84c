/** Functions that highlight parts of a text, for example with colours. */
export interface Colors {
  readonly good: (text: string) => string;
  readonly bad: (text: string) => string;
  readonly doubtful: (text: string) => string;
  readonly faint: (text: string) => string;
}

const same = (text: string) => text;

export const NO_COLORS: Colors = { good: same, bad: same, doubtful: same, faint: same };
