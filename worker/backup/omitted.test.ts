import { basename, dirname } from 'node:path';
import { expect, it } from 'vitest';
import { omittedPaths } from './omitted.ts';

function omitted(without: Readonly<Record<string, readonly string[]>>) {
  const data = Object.entries(without).map(([name, paths]) => ({ name, without: paths }));
  return omittedPaths(data, new Map(data.map(({ name }) => [name, name])));
}

it('a file is left out, and a folder is emptied', async () => {
  const file = import.meta.filename;
  expect(await omitted({ [dirname(file)]: [basename(file), 'later'] })).toEqual({
    files: [file],
    folders: [`${dirname(file)}/later`],
  });
});

it.each([
  [{ '/app': ['db'], '/app/db/files': [] }, []],
  [{ '/app': [], '/app/db': ['tmp'] }, []],
  [{ '/app': ['db/tmp'], '/app/db': ['tmp'] }, ['/app/db/tmp', '/app/db/tmp']],
  [{ '/app': ['../other'] }, []],
])('nested folders %j leave out only what none of them wants', async (without, folders) => {
  expect(await omitted(without)).toEqual({ folders, files: [] });
});
