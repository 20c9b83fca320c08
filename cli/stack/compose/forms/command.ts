// The form of commands. Compose splits a text into words by rules of its own, which differ from a shell's and from docker's.
import { refuse, type Tree, warn } from '../tree.ts';
import { kept, orNull, parsed, replaced, withShort } from './form.ts';
import { TEXTS } from './values.ts';

export const COMMAND = kept(replaced(orNull(parsed(withShort(TEXTS, wordsOf)))));

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t' };

function wordsOf(line: string, tree: Tree): string[] {
  const words: string[] = [];
  let word: string | undefined;
  // The character that ends what is open: a quote, or a substitution, which stays in one word.
  let closer = '';
  for (let at = 0; at < line.length; at += 1) {
    let sign = line.charAt(at);
    if (sign === '\\' && closer !== "'") {
      at += 1;
      const next = line[at] ?? refuse(tree, 'ends with a backslash. Write \\\\ to keep it');
      sign = ESCAPES[next] ?? next;
    } else if (sign === closer || (closer === '' && '"\'`'.includes(sign))) {
      closer = closer === '' ? sign : '';
      sign = sign.replace(/["']/, '');
    } else if (closer === '' && sign === '(' && line[at - 1] === '$') {
      closer = ')';
    } else if (closer === '' && ';&|<>'.includes(sign)) {
      warn(
        tree,
        `no shell runs this command, so it ends before the ${sign}. Put that in quotes, or use sh -c '…'`,
      );
      word = sign === '>' && /^\d+$/.test(word ?? '') ? undefined : word;
      break;
    } else if (closer === '' && ' \t\r\n'.includes(sign)) {
      if (word !== undefined) {
        words.push(word);
      }
      word = undefined;
      continue;
    }
    word = (word ?? '') + sign;
  }
  if (closer !== '') {
    refuse(tree, `the closing ${closer} is missing`);
  }
  tree.origin.scope.tally.count(tree.origin, words.length);
  return word === undefined ? words : [...words, word];
}
