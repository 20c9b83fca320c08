// Gitea with PostgreSQL, and its user. An entry is a pushed branch, a comment on the first issue, or an attachment to it.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CommandOptions, type CommandResult, run } from '../../support/command.ts';
import { projectRoot } from '../../support/lab.ts';
import type { Application, Site } from './application.ts';
import { fileOf, inTurns, type Kind, nameOf, textOf } from './entries.ts';
import { imageOf } from './images.ts';
import { type Answer, bodyOf, cookiesOf, postForm, request } from './request.ts';

const PROGRAMS = ['gitea', 'postgres'] as const;
const USER = 'writer';
const PASSWORD = 'writer-password-of-a-test';
const LOGIN = { authorization: `Basic ${Buffer.from(`${USER}:${PASSWORD}`).toString('base64')}` };
const REPOSITORY = `${USER}/entries`;
const ISSUE = `/api/v1/repos/${REPOSITORY}/issues/1`;
/** A push is three requests, and the server starts several hooks for it. */
const GIT_TIME_LIMIT_MS = 30_000;

function post(site: Site, path: string, value: object): Promise<Answer> {
  const headers = { ...LOGIN, 'content-type': 'application/json' };
  return request(site, { method: 'POST', path, headers, body: JSON.stringify(value) });
}

/** The list is empty if the issue is absent. A proxy's 404 is no JSON, and so throws. */
async function listOfIssue<Item>(site: Site, list: 'comments' | 'assets'): Promise<readonly Item[]> {
  const answer = await request(site, { path: `${ISSUE}/${list}` });
  const items = JSON.parse(bodyOf(answer, 200, 404).toString());
  return answer.status === 200 ? items : [];
}

/** Gitea answers 500 both if a file is lost and if its database is away. So a second opinion follows a good answer. */
async function serves(site: Site, path: string, content: string): Promise<boolean> {
  let answer = await request(site, { path });
  if (answer.status !== 200) {
    await listOfIssue(site, 'assets');
    answer = await request(site, { path });
  }
  return bodyOf(answer, 200, 404, 500).toString() === content;
}

type Git = (words: readonly string[], options?: CommandOptions) => Promise<CommandResult>;

/** Gives an empty repository whose origin is the site's. */
async function withGit<Result>(site: Site, use: (git: Git) => Promise<Result>): Promise<Result> {
  const folder = await mkdtemp(join(tmpdir(), 'skein-soak-git-'));
  const settings = Object.entries({
    'remote.origin.url': `https://${site.domain}/${REPOSITORY}.git`,
    'http.curloptResolve': `${site.domain}:443:${site.address}`,
    'http.extraHeader': `Authorization: ${LOGIN.authorization}`,
    'http.sslVerify': 'false',
    'http.proxy': '',
    // Git's helper for HTTPS outlives a killed git, and so needs a limit of its own.
    'http.lowSpeedLimit': '1',
    'http.lowSpeedTime': '15',
  });
  const env: Record<string, string> = {
    GIT_DIR: folder,
    GIT_TERMINAL_PROMPT: '0',
    GIT_CONFIG_GLOBAL: '/dev/null',
    GIT_CONFIG_NOSYSTEM: '1',
    GIT_CONFIG_COUNT: String(settings.length),
  };
  for (const [index, [key, value]] of settings.entries()) {
    env[`GIT_CONFIG_KEY_${index}`] = key;
    env[`GIT_CONFIG_VALUE_${index}`] = value;
  }
  const git: Git = (words, options) => run('git', words, { env, timeoutMs: GIT_TIME_LIMIT_MS, ...options });
  try {
    await git(['init', '--bare', '--template=']);
    return await use(git);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Each entry is a branch without a parent, so a push does not depend on what the server has. */
const PUSHES: Kind = {
  write: (site, entry) =>
    withGit(site, async (git) => {
      const branch = `refs/heads/${nameOf(entry)}`;
      const commit = [
        `commit ${branch}`,
        `committer ${USER} <${USER}@example.com> ${entry} +0000`,
        'data 0',
        'M 644 inline file',
        `data ${fileOf(entry).length}`,
        fileOf(entry),
      ];
      await git(['fast-import'], { input: `${commit.join('\n')}\n` });
      await git(['push', 'origin', branch]);
    }),

  missing: (site, entries) =>
    withGit(site, async (git) => {
      await git(['fetch', 'origin', 'refs/heads/*:refs/heads/*'], { mayFail: true });
      const input = entries.map((entry) => `${nameOf(entry)}:file\n`).join('');
      const { stdout } = await git(['cat-file', '--batch'], { input });
      const fetched = new Set(stdout.split('\n'));
      const missing: number[] = [];
      // One damaged object fails the whole fetch. Then the site shows which entries it has.
      for (const entry of entries.filter((one) => !fetched.has(fileOf(one)))) {
        if (!(await serves(site, `/${REPOSITORY}/raw/branch/${nameOf(entry)}/file`, fileOf(entry)))) {
          missing.push(entry);
        }
      }
      return missing;
    }),
};

const COMMENTS: Kind = {
  async write(site, entry) {
    bodyOf(await post(site, `${ISSUE}/comments`, { body: textOf(entry) }), 201);
  },

  async missing(site, entries) {
    const comments = await listOfIssue<{ body: string }>(site, 'comments');
    const texts = new Set(comments.map(({ body }) => body));
    return entries.filter((entry) => !texts.has(textOf(entry)));
  },
};

const ATTACHMENTS: Kind = {
  async write(site, entry) {
    const attachment = new File([fileOf(entry)], `${nameOf(entry)}.txt`);
    bodyOf(await postForm(site, { path: `${ISSUE}/assets`, headers: LOGIN }, { attachment }), 201);
  },

  async missing(site, entries) {
    const attachments = await listOfIssue<{ name: string; uuid: string }>(site, 'assets');
    const missing: number[] = [];
    for (const entry of entries) {
      const listed = attachments.find(({ name }) => name === `${nameOf(entry)}.txt`);
      if (listed === undefined || !(await serves(site, `/attachments/${listed.uuid}`, fileOf(entry)))) {
        missing.push(entry);
      }
    }
    return missing;
  },
};

async function register(site: Site): Promise<void> {
  const page = await request(site, { path: '/user/sign_up' });
  const token = /name="_csrf" value="([^"]*)"/.exec(bodyOf(page, 200).toString())?.[1] ?? '';
  const fields = {
    _csrf: token,
    user_name: USER,
    email: `${USER}@example.com`,
    password: PASSWORD,
    retype: PASSWORD,
  };
  bodyOf(await postForm(site, { path: '/user/sign_up', headers: { cookie: cookiesOf(page) } }, fields), 303);
}

async function isAbsent(site: Site, path: string): Promise<boolean> {
  const answer = await request(site, { path });
  bodyOf(answer, 200, 404);
  return answer.status === 404;
}

export const GITEA: Application = {
  name: 'gitea',
  folder: `${projectRoot}test/cluster/soak/applications/gitea`,
  services: { web: 'server', database: 'db' },
  volumes: ['data', 'database'],
  upgradesInPlace: false,
  images: (debian) => PROGRAMS.map((program) => imageOf(program, debian)),

  answers: (site) =>
    request(site, { path: '/api/v1/repos/search?limit=1' }).then(
      ({ status }) => status === 200,
      () => false,
    ),

  async setUp(site) {
    if (await isAbsent(site, `/api/v1/users/${USER}`)) {
      await register(site);
    }
    if (await isAbsent(site, `/api/v1/repos/${REPOSITORY}`)) {
      bodyOf(await post(site, '/api/v1/user/repos', { name: 'entries', auto_init: true }), 201);
    }
    if (await isAbsent(site, ISSUE)) {
      bodyOf(await post(site, `/api/v1/repos/${REPOSITORY}/issues`, { title: 'Entries' }), 201);
    }
  },

  ...inTurns([PUSHES, COMMENTS, ATTACHMENTS]),
};
