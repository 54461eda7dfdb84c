declare module "seedrandom/lib/alea.js" {
  /**
   * Declares seedrandom's alea generator, which is imported on its own because the main module would load all
   * generators.
   */
  export default function alea(seed: string): { int32(): number };
}
