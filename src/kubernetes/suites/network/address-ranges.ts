import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";

/** The settings of the controller that gives blocks of pod addresses to nodes. */
export interface AddressRanges {
  readonly clusterCIDR: string;
  readonly nodeMaskSize: number;
  readonly serviceCIDR?: string;
}

const FIRST_ADDRESS = "10.244.0.0";

/** The smallest address block of a node, with its number of pod addresses. The next larger block has thirteen. */
const SMALLEST_BLOCK = { maskSize: 29, pods: 5 };

/**
 * Generates the address ranges of a cluster. They are mostly so small that addresses and blocks are soon reused, and a
 * leak exhausts them. Sometimes the first block is reserved for Services.
 */
export function addressRanges(nodes: number, pods: number): Arbitrary<AddressRanges> {
  const tight = SMALLEST_BLOCK.maskSize - Number(pods / nodes >= SMALLEST_BLOCK.pods);
  return fc
    .record({
      nodeMaskSize: weighted([3, tight], [1, 28], [1, 24]),
      spareBits: weighted([3, 0], [1, 1], [1, 6]),
      hasServices: weighted([4, false], [1, true]),
    })
    .map(({ nodeMaskSize, spareBits, hasServices }) => {
      const blockBits = Math.max(1, 32 - Math.clz32(nodes + Number(hasServices) - 1)) + spareBits;
      return {
        clusterCIDR: `${FIRST_ADDRESS}/${nodeMaskSize - blockBits}`,
        nodeMaskSize,
        ...(hasServices && { serviceCIDR: `${FIRST_ADDRESS}/${nodeMaskSize}` }),
      };
    });
}

/**
 * Returns the first few pod IP addresses in each of the first `blocks` per-node address blocks. These are the addresses
 * that pods are likely to get.
 */
export function firstPodAddresses({ nodeMaskSize }: AddressRanges, blocks: number): readonly string[] {
  return Array.from({ length: blocks * SMALLEST_BLOCK.pods }, (_, i) => {
    const offset = Math.floor(i / SMALLEST_BLOCK.pods) * 2 ** (32 - nodeMaskSize) + 2 + (i % SMALLEST_BLOCK.pods);
    return `10.244.${offset >> 8}.${offset & 255}`;
  });
}
