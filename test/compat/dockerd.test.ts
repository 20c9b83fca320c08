// Plays the same scenarios on Debian's dockerd and on skein, each in a network namespace of its own. Every difference must be a
// known one, which docs/from-docker-swarm.md explains. build_judge.test.ts does the same for builds.
import { readFile, rm } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Dockerd, dockerdVersion } from '../../bench/support/dockerd.ts';
import { allEnded } from '../../shared/async/all_ended.ts';
import { run } from '../cluster/support/command.ts';
import { lab, labName, namespaceOf, projectRoot, socketOf } from '../cluster/support/lab.ts';
import { addFacts, differences, type Facts } from './dockerd/facts.ts';
import { KNOWN } from './dockerd/known.ts';
import { NETWORK_SCENARIOS } from './dockerd/networks.ts';
import { OPTION_SCENARIOS } from './dockerd/options.ts';
import { PARAMETERS } from './dockerd/parameters.ts';
import { IMAGE, Player } from './dockerd/player.ts';
import { QUERY_SCENARIOS, REGISTRY } from './dockerd/queries.ts';
import { serveRegistry } from './dockerd/registry.ts';
import { SENT_SCENARIOS } from './dockerd/sent/play.ts';
import { STATE_SCENARIOS } from './dockerd/states.ts';
import { SWARM_SCENARIOS } from './dockerd/swarm.ts';

const ARCHIVE = `/tmp/${labName}-compat-dockerd.tar`;
const SCENARIOS = {
  ...STATE_SCENARIOS,
  ...OPTION_SCENARIOS,
  ...NETWORK_SCENARIOS,
  ...QUERY_SCENARIOS,
  ...SWARM_SCENARIOS,
  ...SENT_SCENARIOS,
};
const isPlayed = process.env['SKEIN_LONG_TESTS'] === '1' && (await dockerdVersion()) !== undefined;

function unexplained(dockerd: Facts, skein: Facts): readonly string[] {
  const known = Object.values(KNOWN).flat();
  return differences(dockerd, skein).filter((line) => !known.some((pattern) => pattern.test(line)));
}

it('the manual has each known difference', async () => {
  const page = await readFile(`${projectRoot}docs/from-docker-swarm.md`, 'utf8');
  expect(Object.keys(KNOWN).filter((words) => !page.includes(words))).toEqual([]);
});

it('the comparison finds a missing field and a wrong value, but no other id', () => {
  const [one, other] = [new Map(), new Map()];
  addFacts(one, 'body', { Id: 'a'.repeat(64), Links: null, State: { ExitCode: 1 } });
  addFacts(other, 'body', { Id: 'b'.repeat(64), State: { ExitCode: 2 } });
  expect(unexplained(one, other)).toEqual(['body.Links: nothing => absent', 'body.State.ExitCode: 1 => 2']);
});

describe.runIf(isPlayed)('skein answers as dockerd does', () => {
  const dockerd = new Dockerd(labName);
  const players = () => [new Player(dockerd.engine.socket), new Player(socketOf('h1'))] as const;
  const registries = new AbortController();
  const calls: string[] = [];

  beforeAll(async () => {
    await lab.down();
    await allEnded([lab.up(1), dockerd.boot(), run(`${projectRoot}deploy/web-image.sh`, [ARCHIVE])]);
    for (const namespace of [`/run/netns/${dockerd.namespace}`, namespaceOf('h1')]) {
      await serveRegistry(namespace, REGISTRY, registries.signal);
    }
    for (const player of players()) {
      await player.ok(
        `POST /images/create?fromSrc=-&repo=${IMAGE}&changes=ENV PATH=/bin&changes=CMD ["sh"]`,
        await readFile(ARCHIVE),
      );
    }
  });
  afterAll(async () => {
    registries.abort();
    await allEnded([lab.down(), dockerd.stop(), rm(ARCHIVE, { force: true })]);
  });

  it.each(Object.entries(SCENARIOS))('%s', async (_name, play) => {
    const [peer, skein] = players();
    await allEnded([peer, skein].map((player) => play(player).finally(() => player.clear())));
    calls.push(...skein.calls);
    expect(peer.facts.size).toBeGreaterThan(0);
    expect(unexplained(peer.facts, skein.facts)).toEqual([]);
  });

  it('the scenarios have sent every query parameter', () => {
    const unsent = Object.entries(PARAMETERS).flatMap(([operation, names]) =>
      names.split(' ').flatMap((name) => {
        const pattern = new RegExp(`^${operation.replace(/\{\w+\}/, '[^?]+')}\\?(?:.*&)?${name}=`);
        return calls.some((line) => pattern.test(line)) ? [] : [`${operation} ${name}`];
      }),
    );
    expect(unsent).toEqual([]);
  });
});
