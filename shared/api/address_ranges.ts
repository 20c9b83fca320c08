// Reads a list of addresses and ranges, as allow lists and trusted proxies have it.
import { cidrAt, formatCidr, hasHostBits, parseCidr, parseIp } from '../model/networks/cidr.ts';

/** Above the published ranges of the large CDNs. */
export const MAX_RANGES = 1_000;
const QUOTED_LENGTH = 60;

/** @returns each range once, with its prefix length, or what is wrong */
export function readRanges(label: string): readonly string[] | string {
  const texts = label.split(/[\s,]+/).filter((text) => text !== '');
  if (texts.length > MAX_RANGES) {
    return `give at most ${MAX_RANGES} addresses and ranges`;
  }
  const ranges = new Set<string>();
  for (const text of texts) {
    const ip = parseIp(text);
    const range = ip ? cidrAt(ip.family, ip.value, ip.family === 4 ? 32 : 128) : parseCidr(text);
    if (range === undefined) {
      const quoted = JSON.stringify(text.slice(0, QUOTED_LENGTH));
      return `${quoted} is no address or range: write 192.0.2.7, 192.0.2.0/24 or 2001:db8::/32`;
    }
    // `192.0.2.7/3` is more likely a slip than a wish to admit an eighth of the internet.
    if (hasHostBits(text)) {
      return `${text} is not the start of its range: write ${formatCidr(range)}, or the address alone`;
    }
    ranges.add(formatCidr(range));
  }
  return [...ranges];
}
