// Each field of Docker's API that a client may send comes back in `inspect`, or is refused or warned of by name. The long run
// plays the same samples on dockerd (test/compat/dockerd.test.ts).
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readContainerConfig } from '../../daemon/api/containers/json/container_config.ts';
import { writeContainer } from '../../daemon/api/containers/json/container_view.ts';
import { readInitRequest, writeClusterInfo } from '../../daemon/api/swarm/json/swarm.ts';
import { clusterSpec } from '../../manager/ca/bootstrap.ts';
import { Fields } from '../../shared/json_fields.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import { IMAGE, type Json, Player } from '../compat/dockerd/player.ts';
import { OF_SOME_HOSTS } from '../compat/dockerd/sent/containers.ts';
import type { Ids, Kind } from '../compat/dockerd/sent/kind.ts';
import { SWARM, SWARM_AUTHORITY, SWARM_SPEC } from '../compat/dockerd/sent/objects.ts';
import { kinds, partOf, prepare, send } from '../compat/dockerd/sent/play.ts';
import { type ApiBed, apiBed, SELF } from '../support/api/api_bed.ts';
import { fieldsOf } from '../support/api/schema_bodies.ts';
import { cluster } from '../support/objects.ts';

const NO_IDS: Ids = { node: 'id', secret: 'id', config: 'id', overlay: 'id' };
const NAMES = Object.keys(kinds(NO_IDS)) as (keyof ReturnType<typeof kinds>)[];
const ONLY_TRANSLATED: Readonly<Record<string, Json>> = { containers: OF_SOME_HOSTS, swarm: SWARM_AUTHORITY };

/** Each value with its path, in which a list adds nothing. */
function valuesOf(json: Json, path = ''): readonly (readonly [string, unknown])[] {
  const entries = typeof json === 'object' ? Object.entries(json ?? {}) : [];
  const at = (name: string) => (Array.isArray(json) ? path : `${path}.${name}`);
  return entries.length === 0
    ? [[path.slice(1), json]]
    : entries.flatMap(([name, value]) => valuesOf(value, at(name)));
}

function expectBack(shown: Json, body: Json, { hidden }: Pick<Kind, 'hidden'> = {}): void {
  const visible = (json: Json) =>
    valuesOf(json).filter(([path]) => !hidden?.test(path) && !hidden?.test(`${path}.`));
  expect.soft(visible(partOf(shown, body))).toEqual(visible(body));
}

/** The fields of Docker's description that no sample sets. A sample that is refused counts only for its one field. */
function unsent({ described, answered, taken, named }: Kind, more: Json = {}): readonly string[] {
  const pathsOf = (body: Json) => valuesOf(body).map(([path]) => `.${path}.`);
  const sent = [
    ...[...taken, more].flatMap(pathsOf),
    ...named.flatMap(([field, body]) => pathsOf(body).filter((path) => path.includes(`.${field}.`))),
  ].map((path) => path.toLowerCase());
  return Object.entries(described)
    .flatMap(([start, definition]) => fieldsOf(definition).map((path) => start + path))
    .filter(
      (field) => !answered?.test(field) && !sent.some((path) => path.startsWith(`.${field.toLowerCase()}.`)),
    );
}

let bed: ApiBed;
let player: Player;
let ids: Ids;

beforeAll(async () => {
  bed = await apiBed();
  await bed.store.update((tx) => {
    const self = tx.get('node', SELF) ?? expect.unreachable();
    const description = self.description ?? expect.unreachable();
    const engine = { ...description.engine, plugins: FEATURE_PLUGINS };
    tx.update('node', { ...self, description: { ...description, engine } });
  });
  player = new Player(join(bed.backend.host().root, 'api.sock'));
  await bed.app.listen({ path: player.socket });
  await player.ok(`POST /images/create?fromSrc=-&repo=${IMAGE}`, Buffer.alloc(1024));
  ids = await prepare(player, SELF);
});
afterAll(() => bed.close());

describe.each(NAMES)('%s', (name) => {
  it('the samples set every field', () => {
    expect(unsent(kinds(NO_IDS)[name], ONLY_TRANSLATED[name])).toEqual([]);
  });

  it('what is accepted comes back', async () => {
    const kind = kinds(ids)[name];
    for (const body of kind.taken) {
      const { status, answer, shown } = await send(player, kind, body);
      expect.soft(status, answer).toBeLessThan(400);
      if (shown !== undefined) {
        expectBack(shown, body, kind);
      }
    }
  });

  it('each other field is refused or warned of by name', async () => {
    const kind = kinds(ids)[name];
    for (const [field, body, words = field] of kind.named) {
      expect.soft((await send(player, kind, body)).answer).toContain(words);
    }
  });
});

it('a field without a sample is found', () => {
  expect(unsent({ ...kinds(NO_IDS).nodes, taken: [{ Name: 'one', Labels: { a: 'b' } }] })).toEqual([
    'Role',
    'Availability',
  ]);
});

it('limits that only some hosts have come back', () => {
  const config = readContainerConfig(new Fields(OF_SOME_HOSTS, 'Config'));
  const record = {
    id: 'ab'.repeat(32),
    name: 'box',
    createdAt: 0,
    imageId: 'sha256:1',
    config,
    stoppedByUser: false,
    restartCount: 0,
    startedAt: 0,
    finishedAt: 0,
    exitCode: 0,
    oomKilled: false,
    error: '',
  };
  const shown = writeContainer({ record, status: 'created', pid: 0 }, undefined);
  expectBack(shown['HostConfig'], OF_SOME_HOSTS.HostConfig);
});

it.each([SWARM_SPEC, SWARM_AUTHORITY])('the spec of a new swarm comes back', (Spec) => {
  const spec = clusterSpec(readInitRequest(new Fields({ Spec }, 'InitRequest')).spec);
  expectBack(writeClusterInfo(cluster({ spec }))['Spec'], Spec, SWARM);
});
