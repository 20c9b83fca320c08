import { expect, it } from 'vitest';
import { skein } from './test/fake_daemon.ts';
import { ROOT } from './tree.ts';
import { isGroup } from './tree_entry.ts';

/** The commands that each section of `skein --help` names, in the order of the sections. */
async function sections(): Promise<ReadonlyMap<string, readonly string[]>> {
  const { stdout } = await skein(['--help']);
  const found = new Map<string, readonly string[]>();
  for (const [, title = '', body = ''] of stdout.matchAll(/^(\S.*):\n((?: {2}.*\n)+)/gm)) {
    const withSummaries = body.match(/(?<=^ {2})[a-z-]+(?: [a-z]+)?(?= {2})/gm);
    found.set(title, withSummaries ?? body.trim().split(/,\s+/));
  }
  found.delete('Global Options');
  return found;
}

it('the help begins with a dozen commands of every day', async () => {
  const [[title, commands] = ['', []]] = await sections();
  expect(title).toBe('Every day');
  expect(commands).toHaveLength(12);
  expect(commands[0]).toBe('stack deploy');
});

it('the help names each command of the top level once', async () => {
  const named = [...(await sections()).values()].flat().filter((command) => !command.includes(' '));
  expect(named.sort()).toEqual(Object.keys(ROOT.entries).sort());
});

it('the help of skein and of each noun fits 80 columns', async () => {
  const nouns = Object.entries(ROOT.entries).filter(([, entry]) => isGroup(entry));
  for (const path of [[], ...nouns.map(([noun]) => [noun])]) {
    const { stdout } = await skein([...path, '--help']);
    expect(stdout).toContain('Usage:');
    expect(stdout.split('\n').filter((line) => line.length > 80)).toEqual([]);
  }
});
