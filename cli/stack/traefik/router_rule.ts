// Reads the rule of a Traefik router, as far as domains can say the same: Host and PathPrefix, with && || and brackets. Pure.
import { type Domain, readDomains } from '../../../shared/api/domain_label.ts';

/** Far above what people write. They bound the time for any text. */
const MAX_TOKENS = 4_000;
const MAX_DEPTH = 20;
const MAX_ALTERNATIVES = 1_000;
const TOKEN = /`[^`]*`|"[^"\\]*"|&&|\|\||\w+|\S/g;

/** One way to match. */
interface Alternative {
  readonly host?: string;
  readonly path?: string;
}

/** Undefined for a rule that has anything else, or that matches without a host. The ports are 0. */
export function domainsOfRule(rule: string): readonly Domain[] | undefined {
  const tokens = rule.match(TOKEN) ?? [];
  const alternatives = tokens.length > MAX_TOKENS ? undefined : takeAny(tokens.reverse(), 0);
  const domains = (alternatives ?? []).map(domainOf).filter((domain) => domain !== undefined);
  return tokens.length === 0 && domains.length === alternatives?.length ? domains : undefined;
}

function domainOf({ host = '', path = '' }: Alternative): Domain | undefined {
  const isPlain = /^[^/:,*\s]+$/.test(host) && /^(\/[^:,\s]*)?$/.test(path);
  return isPlain ? readDomains(host + path).domains[0] : undefined;
}

/** @param tokens the next one last */
function takeAny(tokens: string[], depth: number): readonly Alternative[] | undefined {
  const all: Alternative[] = [];
  do {
    const alternatives = takeAll(tokens, depth);
    if (alternatives === undefined || all.push(...alternatives) > MAX_ALTERNATIVES) {
      return undefined;
    }
  } while (skips(tokens, '||'));
  return all;
}

function takeAll(tokens: string[], depth: number): readonly Alternative[] | undefined {
  let all: readonly Alternative[] = [{}];
  do {
    const factor = takeOne(tokens, depth);
    const repeats = (part: keyof Alternative) =>
      all.some((one) => part in one) && factor?.some((one) => part in one);
    if (!factor || repeats('host') || repeats('path') || all.length * factor.length > MAX_ALTERNATIVES) {
      return undefined;
    }
    all = all.flatMap((one) => factor.map((other) => ({ ...one, ...other })));
  } while (skips(tokens, '&&'));
  return all;
}

function takeOne(tokens: string[], depth: number): readonly Alternative[] | undefined {
  if (skips(tokens, '(')) {
    const inner = depth < MAX_DEPTH ? takeAny(tokens, depth + 1) : undefined;
    return skips(tokens, ')') ? inner : undefined;
  }
  const matcher = tokens.pop()?.toLowerCase();
  if ((matcher !== 'host' && matcher !== 'pathprefix') || !skips(tokens, '(')) {
    return undefined;
  }
  // Traefik 2 takes several values.
  const alternatives: Alternative[] = [];
  do {
    const value = /^[`"](.*)[`"]$/s.exec(tokens.pop() ?? '')?.[1];
    if (value === undefined) {
      return undefined;
    }
    alternatives.push(matcher === 'host' ? { host: value } : { path: value });
  } while (skips(tokens, ','));
  return skips(tokens, ')') ? alternatives : undefined;
}

function skips(tokens: string[], token: string): boolean {
  return tokens.at(-1) === token && tokens.pop() !== undefined;
}
