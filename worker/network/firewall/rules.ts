// The rules of a host's firewall as values, read from the listings of nft and of legacy iptables. Pure.

/** The comment of the rules that skein adds. */
export const MARK = 'skein';

export interface Rule {
  /** In nft's words, without counters, logging and comments. Empty: the rule takes every packet. */
  readonly conditions: string;
  /** `unknown`: a map or a program decides. `none`: the packet goes on to the next rule. */
  readonly verdict: 'accept' | 'refuse' | 'return' | 'jump' | 'goto' | 'unknown' | 'none';
  /** The chain of a jump or goto. */
  readonly target: string;
  readonly isOwn: boolean;
  /** Names the rule to its tool: nft's handle, or the arguments of iptables. Empty for a rule that is yet to be added. */
  readonly handle: string;
}

export interface Chain {
  /** Only for chains that the kernel gives forwarded packets to. */
  readonly policy?: 'accept' | 'drop';
  /** The kernel gives it the packets for the host itself, and its policy drops them. */
  readonly dropsInput?: true;
  readonly rules: readonly Rule[];
}

/** The chains of one table, by name. */
export type Chains = ReadonlyMap<string, Chain>;

const VERDICTS: ReadonlyMap<string, Rule['verdict']> = new Map([
  ['accept', 'accept'],
  ['drop', 'refuse'],
  ['reject', 'refuse'],
  ['return', 'return'],
  ['jump', 'jump'],
  ['goto', 'goto'],
  ['queue', 'unknown'],
]);
const WITHOUT_EFFECT =
  /\bcomment "[^"]*"|\bxt match "?comment"?|\bcounter\b(?: name "[^"]*")?|(?<!\S)log(?: prefix "[^"]*"| (?:level|flags|group) \S+)*(?!\S)/g;

/** Reads the output of `nft -a -s list table`. */
export function parseNft(listing: string): Chains {
  const chains = new Map<string, Chain>();
  for (const [, name = '', body = ''] of listing.matchAll(/^\tchain (\S+) \{.*\n((?:\t\t.*\n)*)/gm)) {
    const policy = /hook forward .*policy (\w+);/.exec(body)?.[1];
    const rules = Array.from(body.matchAll(/^\t\t(.*) # handle (\d+)$/gm), ([, text = '', handle = '']) =>
      parseRule(text, handle),
    );
    chains.set(name, {
      rules,
      ...((policy === 'accept' || policy === 'drop') && { policy }),
      ...(/hook input .*policy drop;/.test(body) && { dropsInput: true }),
    });
  }
  return chains;
}

function parseRule(text: string, handle: string): Rule {
  const isOwn = text.includes(`comment "${MARK}"`);
  const bare = text
    .replace(WITHOUT_EFFECT, '')
    // An nft without the libraries of iptables prints this.
    .replace(/xt target "?REJECT"?|# xt_REJECT/, 'reject');
  const words = bare.split(' ').filter((word) => word !== '');
  if (words.includes('vmap')) {
    return { conditions: words.join(' '), verdict: 'unknown', target: '', isOwn, handle };
  }
  const found = words.findIndex((word) => VERDICTS.has(word));
  const at = found === -1 ? words.length : found;
  const verdict = VERDICTS.get(words[at] ?? '') ?? 'none';
  const target = verdict === 'jump' || verdict === 'goto' ? (words[at + 1] ?? '') : '';
  return { conditions: words.slice(0, at).join(' '), verdict, target, isOwn, handle };
}

/** Reads the output of `iptables -S`. */
export function parseLegacy(listing: string): Chains {
  const chains = new Map<string, Chain & { readonly rules: Rule[] }>();
  for (const [, command, name = '', rest = ''] of listing.matchAll(/^-([PNA]) (\S+) ?(.*)$/gm)) {
    if (command === 'A') {
      chains.get(name)?.rules.push(parseRule(inNftWords(rest), rest));
    } else if (name === 'FORWARD') {
      chains.set(name, { policy: rest === 'DROP' ? 'drop' : 'accept', rules: [] });
    } else {
      chains.set(name, { rules: [], ...(name === 'INPUT' && rest === 'DROP' && { dropsInput: true }) });
    }
  }
  return chains;
}

/** Conditions that skein does not judge stay as they are. */
function inNftWords(rule: string): string {
  return ` ${rule}`
    .replace(/ -m comment --comment ("(?:[^"\\]|\\.)*"|\S+)/g, (_, text) =>
      text === MARK ? ` comment "${MARK}"` : '',
    )
    .replace(
      /( !)? -([io]) (\S+)/g,
      (_, not, side, name) => ` ${side}ifname ${not ? '!= ' : ''}"${name.replace('+', '*')}"`,
    )
    .replace(' -p tcp -m tcp --dport ', ' tcp dport ')
    .replace(/(?<!!) -([sd]) /g, ' ip $1addr ')
    .replace(/ -m \w+ --(?:ct)?state (\S+)/, (_, states) => ` ct state ${states.toLowerCase()}`)
    .replace(/ -j (ACCEPT|DROP|REJECT|RETURN)(?!\S)/, (_, verdict) => ` ${verdict.toLowerCase()}`)
    .replace(' -j ', ' jump ')
    .replace(' -g ', ' goto ');
}
