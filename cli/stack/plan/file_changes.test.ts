import { expect, it } from 'vitest';
import type { Client } from '../../client/client.ts';
import type { DataCopy } from '../../client/cluster_data.ts';
import { type ClusterState, mountsOf, volumeLabels, type WantedStack } from '../model.ts';
import { laterDataWarnings } from './files.ts';
import { makePlan } from './plan.ts';
import { planJson, planLines } from './text.ts';
import { deployed, wantedOf } from '../test/project_bed.ts';
import { withFileChanges } from './file_changes.ts';

type Files = Readonly<Record<string, string>>;

const web = { volumes: ['./site:/site'] };
const numbered = (folder: string, count: number): Files =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`${folder}/${index}`, '1']));
const mountOf = ({ services }: WantedStack) => services.flatMap(mountsOf)[0] ?? expect.fail('no mount');

/** The volume is on a node of 1.1.0, so the stored archive tells what it has. */
async function planOf(before: Files, files: Files, { top = {}, mayRemove = false } = {}) {
  const first = await wantedOf({ web }, { files: before });
  const copy = { Name: mountOf(first).Source, NodeID: 'n', Hostname: 'h2', State: 'home' } as DataCopy;
  const cluster: ClusterState = { ...deployed(first), copies: [copy] };
  const plan = makePlan(await wantedOf({ web }, { files, cluster, top }), cluster, { prune: false });
  return withFileChanges({ api: {} as Client, plan, cluster }, mayRemove);
}

it('counts what a deploy removes and replaces', async () => {
  const plan = await planOf(
    { ...numbered('site', 3), 'site/ä': '1' },
    { ...numbered('site', 3), 'site/0': '2' },
  );
  expect(planLines(plan, 100)).toContain('  * ./site on h2: removes 1 file (ä), replaces 1 file');
  expect(planLines(plan, 200).join('\n')).toMatch(/volumes\/s_site-\w+\/replaced .*x-skein-data/);
  expect(planJson(plan)).toMatchObject({
    Files: [{ Path: './site', Removed: 1, Replaced: 1 }],
    Problems: [],
  });
});

it.each([
  [1, 1, false],
  [2, 2, false],
  [1, 2, true],
  [50, 9, false],
  [50, 10, true],
])('beside %i files that stay, the removal of %i is refused: %s', async (staying, going, isRefused) => {
  const code = numbered('site/up/2026', staying);
  const all = { ...code, ...numbered('site/up/2026', staying + going) };
  expect((await planOf(all, code)).problems).toEqual(
    isRefused ? [expect.stringMatching(/x-skein-data: \["\.\/site\/up"\].*--remove-files/)] : [],
  );
  expect((await planOf(all, code, { mayRemove: true })).problems).toEqual([]);
});

it.each([
  [['media/1', 'media/2'], [], true],
  [['media/a/1', 'media/b/2', 'old.php'], ['media/.gitkeep'], true],
  [['media/a/1', 'media/a/2'], ['media/logo'], true],
  [['media/1', 'media/2'], ['media/3'], false],
  [['media/1', 'other/2'], [], false],
])('the removal of %j beside %j is refused for a whole subfolder: %s', async (going, staying, isRefused) => {
  const files = (paths: string[]) => Object.fromEntries(paths.map((path) => [`site/${path}`, '1']));
  const code = { ...numbered('site', 9), ...files(staying) };
  expect((await planOf({ ...code, ...files(going) }, code)).problems).toEqual(
    isRefused ? [expect.stringContaining('x-skein-data: ["./site/media"]')] : [],
  );
});

const built = (pattern: string, count: number): Files =>
  Object.fromEntries(
    Array.from({ length: count }, (_, index) => [`site/${pattern.replace('*', `${index}`)}`, '1']),
  );

it.each([
  ['new names', built('*.1a2b.js', 2), built('*.3c4d.js', 2), false],
  ['fewer files', built('assets/*.1a2b.js', 30), built('assets/*.3c4d.js', 18), false],
  ['a new folder', built('static/1a2b/*.js', 12), built('static/3c4d/*.js', 12), false],
  ['no uploads', built('up/*.jpg', 12), built('*.js', 12), true],
  ['one upload of many', built('up/*.jpg', 12), built('up/new*.jpg', 1), true],
])('a build with %s is refused only if files are lost', async (_, before, after, isRefused) => {
  const page = { 'site/index.html': '1' };
  const { problems } = await planOf({ ...page, ...before }, { ...page, ...after });
  expect(problems).toHaveLength(Number(isRefused));
});

it.each(['./site', 'site/', '.'])(
  'the data path %s keeps the volume and ships nothing more',
  async (path) => {
    const plan = await planOf(numbered('site', 20), { 'site/0': '2' }, { top: { 'x-skein-data': [path] } });
    expect(plan).toMatchObject({ problems: [], warnings: [], files: [], payloads: [] });
    expect(plan.steps.flatMap(({ spec }) => mountsOf(spec)).map(volumeLabels)).toMatchObject([
      { 'skein.files.once': 'true' },
    ]);
  },
);

it.each(['./site', './site/up'])('a rollback says that %s has become data', async (path) => {
  const files = numbered('site/up', 1);
  const earlier = (await wantedOf({ web }, { files })).services;
  const sent = (await wantedOf({ web }, { files, top: { 'x-skein-data': [path] } })).services;
  expect(laterDataWarnings(earlier, sent)).toEqual([expect.stringContaining(`${path} is data now`)]);
  expect(laterDataWarnings(sent, sent)).toEqual([]);
});

it('names a data path inside a bound folder to the node', async () => {
  const top = { 'x-skein-data': ['./site/up', './typo'] };
  const wanted = await wantedOf({ web }, { files: numbered('site/up', 1), top });
  expect(volumeLabels(mountOf(wanted))).toMatchObject({ 'skein.files.data': 'up' });
  expect(wanted.warnings).toEqual([expect.stringMatching(/x-skein-data.1.*no service/)]);
});

it.each([
  [{ web }, { 'x-skein-data': './site' }, 'must be a list'],
  [{ web }, { 'x-skein-data': ['/site'] }, 'must be a path of the project'],
  [{ web }, { 'x-skein-data': [{ path: './site' }] }, 'must be a path of the project'],
  [{ web: { ...web, 'x-skein-data': ['./site'] } }, {}, 'belongs at the top'],
])('refuses the key in %j %j', async (services, top, message) => {
  await expect(wantedOf(services, { top })).rejects.toThrow(message);
});
