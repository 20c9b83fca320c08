// Finds out how large packets may be on the way to one node. It trusts only echoes, because many paths drop large packets
// without a word. Knows nothing of sockets.

/** MTUs of clouds, VPNs and access lines, ascending. A path between two of them gets the lower one. */
const USUAL_MTUS = [
  576, 1000, 1200, 1280, 1300, 1330, 1360, 1380, 1400, 1420, 1440, 1450, 1460, 1480, 1492, 1500, 4000, 8500,
  8896, 9000,
];

export type PathResult =
  /** `unsure`: the echoes contradict each other, as on a link that loses packets or has just come up. */
  { readonly kind: 'whole' | 'silent' | 'unsure' } | { readonly kind: 'narrow'; readonly mtu: number };

/** Whether an echo comes back that fills a packet of this size between the hosts. Without a size: a small one. */
export type Passes = (mtu?: number) => Promise<boolean>;

/** @param knownMtu what the last test found, if the path was narrow */
export async function testPath(passes: Passes, linkMtu: number, knownMtu?: number): Promise<PathResult> {
  if (!(await passes())) {
    return { kind: 'silent' };
  }
  if (await passes(linkMtu)) {
    return { kind: 'whole' };
  }
  const sizes = [...USUAL_MTUS.filter((size) => size < linkMtu), linkMtu];
  const above = (mtu: number): number => sizes.find((size) => size > mtu) ?? linkMtu;
  const isLimit = async (mtu: number) => !(await passes(above(mtu))) && (await passes(mtu));
  if (knownMtu !== undefined && (await isLimit(knownMtu))) {
    return { kind: 'narrow', mtu: knownMtu };
  }
  let [good, bad] = [-1, sizes.length - 1];
  while (bad - good > 1) {
    const middle = (good + bad) >> 1;
    [good, bad] = (await passes(sizes[middle])) ? [middle, bad] : [good, middle];
  }
  const mtu = sizes[good];
  if (mtu === undefined) {
    return { kind: 'silent' };
  }
  // Twice more, because a new MTU changes the interface of every task.
  return (await isLimit(mtu)) && (await isLimit(mtu)) ? { kind: 'narrow', mtu } : { kind: 'unsure' };
}
