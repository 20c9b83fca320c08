import { describe, expect, it } from 'vitest';
import { taskContainerId } from '../../../shared/ids.ts';
import { findImage } from './catalog.ts';
import { EMPTY_INDEX, type ImageIndex } from './index_file.ts';
import { namesToRemove } from './removal.ts';

const WEB = `sha256:${'aa'.repeat(32)}`;
const TWICE = `sha256:${'bb'.repeat(32)}`;
const BUILT = `sha256:${'cc'.repeat(32)}`;
const DIGEST = `sha256:${'dd'.repeat(32)}`;

const record = (id: string) => ({ id, layers: [], manifest: DIGEST, sizeBytes: 1 });
const index: ImageIndex = {
  ...EMPTY_INDEX,
  images: { [WEB]: record(WEB), [TWICE]: record(TWICE), [BUILT]: record(BUILT) },
  tags: {
    'docker.io/library/web:1': WEB,
    'docker.io/library/one:1': TWICE,
    'a.example/two:1': TWICE,
    'a.example/two:2': TWICE,
  },
  digests: { [`docker.io/library/web@${DIGEST}`]: WEB, [`a.example/two@${DIGEST}`]: TWICE },
  holds: { running1: WEB, stopped1: BUILT, stopped2: TWICE },
};

function removed(reference: string, force = false): readonly string[] | string {
  const found = findImage(index, reference);
  if (found === undefined) {
    return 'not found';
  }
  try {
    return namesToRemove(index, found, { force, isRunning: (holder) => holder.startsWith('running') });
  } catch (error) {
    return String(error);
  }
}

describe('docker rmi', () => {
  it.each([
    ['one tag of several', 'a.example/two:1', ['a.example/two:1']],
    ['a digest beside tags', `a.example/two@${DIGEST}`, [`a.example/two@${DIGEST}`]],
    ['a name found by its content', `one@${TWICE}`, ['docker.io/library/one:1']],
  ])('removes %s', (_what, reference, names) => {
    expect(removed(reference)).toEqual(names);
  });

  it.each([
    [
      'by its last name',
      'docker.io/web:1',
      /reference "web:1" \(must force\) - container running1 is using its/,
    ],
    [
      'by id while it runs',
      WEB,
      /unable to delete aaaaaaaaaaaa \(cannot be forced\) - .* running container running1/,
    ],
    [
      'by id while a stopped container has it',
      'cccccccc',
      /\(must be forced\) - .* stopped container stopped1/,
    ],
    ['by id with names in several repositories', TWICE, /\(must be forced\) - .* multiple repositories/],
  ])('refuses an image %s', (_how, reference, message) => {
    expect(removed(reference)).toMatch(message);
  });

  it('names the container of a task by the id that docker ps shows', () => {
    const task = 'a'.repeat(25);
    const held = { ...index, holds: { [task]: BUILT } };
    const options = { force: false, isRunning: () => true };
    expect(() => namesToRemove(held, { id: BUILT }, options)).toThrow(taskContainerId(task).slice(0, 12));
  });

  it('removes the digest with the last tag of its repository, when forced', () => {
    expect(removed('web:1', true)).toEqual(['docker.io/library/web:1', `docker.io/library/web@${DIGEST}`]);
  });

  it('removes all names by id when forced, but never while a container runs', () => {
    expect(removed(TWICE, true)).toHaveLength(4);
    expect(removed(WEB, true)).toMatch(/cannot be forced/);
  });
});
