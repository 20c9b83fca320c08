// The soak steers an application by the names in its description. This compares them with the compose file.
import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { GITEA } from './gitea.ts';
import { MEDIAWIKI } from './mediawiki.ts';

interface ComposeFile {
  readonly services: Readonly<Record<string, { readonly image: string }>>;
  readonly volumes: object;
}

it.each([GITEA, MEDIAWIKI])(
  '$name names the services, volumes and images of its file',
  async (application) => {
    const file: ComposeFile = parse(await readFile(`${application.folder}/compose.yml`, 'utf8'));
    expect(Object.keys(file.services)).toEqual(expect.arrayContaining(Object.values(application.services)));
    expect(Object.keys(file.volumes)).toEqual(application.volumes);
    for (const debian of [12, 13] as const) {
      const used = Object.values(file.services).map(({ image }) => image.replace(/\$\{.*\}/, String(debian)));
      expect(new Set(used)).toEqual(new Set(application.images(debian).map(({ name }) => name)));
    }
  },
);
