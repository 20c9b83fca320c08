// MediaWiki with MariaDB and Redis, and its editor. An entry is a page or an uploaded file.
import { readFile } from 'node:fs/promises';
import { projectRoot } from '../../support/lab.ts';
import type { Application, Site } from './application.ts';
import { fileOf, inTurns, type Kind, nameOf, textOf } from './entries.ts';
import { imageOf } from './images.ts';
import { type Answer, bodyOf, cookiesOf, postForm, request } from './request.ts';

const PROGRAMS = ['mediawiki', 'mariadb', 'redis'] as const;
const FOLDER = `${projectRoot}test/cluster/soak/applications/mediawiki`;
/** The API's limit for a visitor who is not logged in. */
const TITLES_PER_QUERY = 50;

interface Page {
  readonly title: string;
  readonly revisions?: readonly { readonly slots: { readonly main: { readonly content?: string } } }[];
  readonly imageinfo?: readonly { readonly url?: string }[];
}

/** The parts of the API's replies that this client reads. */
interface Reply {
  readonly error?: { readonly code: string; readonly info: string };
  readonly query?: { readonly tokens?: Readonly<Record<string, string>>; readonly pages?: readonly Page[] };
  readonly login?: { readonly result: string };
  readonly edit?: { readonly result: string };
  readonly upload?: { readonly result: string };
}

type Fields = Readonly<Record<string, string | File>>;

function call(site: Site, fields: Fields, cookie = ''): Promise<Answer> {
  return postForm(
    site,
    { path: '/api.php', headers: { cookie } },
    { format: 'json', formatversion: '2', ...fields },
  );
}

/** @throws Error if the API has refused the call */
function replyOf(answer: Answer): Reply {
  const reply: Reply = JSON.parse(bodyOf(answer, 200).toString());
  if (reply.error !== undefined) {
    throw new Error(`MediaWiki answered ${reply.error.code}: ${reply.error.info}`);
  }
  return reply;
}

function requireSuccess(outcome: { readonly result: string } | undefined): void {
  if (outcome?.result !== 'Success') {
    throw new Error(`MediaWiki answered ${JSON.stringify(outcome)}`);
  }
}

/** Returns the cookies of a new session. */
async function logIn(site: Site): Promise<string> {
  const greeting = await call(site, { action: 'query', meta: 'tokens', type: 'login' });
  const fields = {
    action: 'login',
    lgname: 'Admin',
    lgpassword: (await readFile(`${FOLDER}/admin.secret`, 'utf8')).trim(),
    lgtoken: replyOf(greeting).query?.tokens?.['logintoken'] ?? '',
  };
  const answer = await call(site, fields, cookiesOf(greeting));
  requireSuccess(replyOf(answer).login);
  return cookiesOf(answer);
}

/** The cookies of the last login at each domain. A login costs more than a write. */
const sessions = new Map<string, string>();

/** The token of a visitor who is not logged in. */
const ANONYMOUS_TOKEN = '+\\';

async function callAsEditor(site: Site, fields: Fields): Promise<Reply> {
  const askForToken = async () => {
    const answer = await call(site, { action: 'query', meta: 'tokens' }, sessions.get(site.domain));
    return replyOf(answer).query?.tokens?.['csrftoken'] ?? ANONYMOUS_TOKEN;
  };
  let token = await askForToken();
  if (token === ANONYMOUS_TOKEN) {
    sessions.set(site.domain, await logIn(site));
    token = await askForToken();
  }
  const answer = await call(site, { ...fields, token }, sessions.get(site.domain));
  if (answer.body.includes('"badtoken"')) {
    // Redis has lost the session, as after a power cut.
    sessions.delete(site.domain);
  }
  return replyOf(answer);
}

async function pagesByTitle(
  site: Site,
  titles: readonly string[],
  fields: Fields,
): Promise<Map<string, Page>> {
  const pages = new Map<string, Page>();
  for (let start = 0; start < titles.length; start += TITLES_PER_QUERY) {
    const some = titles.slice(start, start + TITLES_PER_QUERY).join('|');
    const reply = replyOf(await call(site, { action: 'query', titles: some, ...fields }));
    for (const page of reply.query?.pages ?? []) {
      pages.set(page.title, page);
    }
  }
  return pages;
}

const PAGES: Kind = {
  async write(site, entry) {
    const reply = await callAsEditor(site, { action: 'edit', title: nameOf(entry), text: textOf(entry) });
    requireSuccess(reply.edit);
  },

  async missing(site, entries) {
    const fields = { prop: 'revisions', rvprop: 'content', rvslots: 'main' };
    const pages = await pagesByTitle(site, entries.map(nameOf), fields);
    return entries.filter(
      (entry) => pages.get(nameOf(entry))?.revisions?.[0]?.slots.main.content !== textOf(entry),
    );
  },
};

const UPLOADS: Kind = {
  async write(site, entry) {
    const filename = `${nameOf(entry)}.txt`;
    const file = new File([fileOf(entry)], filename);
    const reply = await callAsEditor(site, { action: 'upload', filename, file, ignorewarnings: '1' });
    requireSuccess(reply.upload);
  },

  async missing(site, entries) {
    const titleOf = (entry: number) => `File:${nameOf(entry)}.txt`;
    const pages = await pagesByTitle(site, entries.map(titleOf), { prop: 'imageinfo', iiprop: 'url' });
    const missing: number[] = [];
    for (const entry of entries) {
      const url = pages.get(titleOf(entry))?.imageinfo?.[0]?.url;
      if (url === undefined || (await download(site, new URL(url).pathname)) !== fileOf(entry)) {
        missing.push(entry);
      }
    }
    return missing;
  },
};

/** Only Apache's 404 says that a file is absent. The proxy answers 404 too, if the domain has no service. */
async function download(site: Site, path: string): Promise<string | undefined> {
  const answer = await request(site, { path });
  const isAbsent = answer.status === 404 && String(answer.headers['server']).startsWith('Apache');
  return isAbsent ? undefined : bodyOf(answer, 200).toString();
}

export const MEDIAWIKI: Application = {
  name: 'mediawiki',
  folder: FOLDER,
  services: { web: 'mediawiki', database: 'database' },
  volumes: ['images', 'database', 'sessions'],
  upgradesInPlace: true,
  images: (debian) => PROGRAMS.map((program) => imageOf(program, debian)),

  answers: (site) =>
    pagesByTitle(site, ['Main Page'], {}).then(
      (pages) => pages.size === 1,
      () => false,
    ),

  /** The image has installed the wiki, so only the first login is left. */
  async setUp(site) {
    sessions.set(site.domain, await logIn(site));
  },

  ...inTurns([PAGES, UPLOADS]),
};
