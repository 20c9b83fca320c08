import { expect, it } from 'vitest';
import { requireProgram } from './restic_process.ts';
import { checkTarget, invocationOf, withoutSecrets } from './target.ts';

function target(repository: string, more = {}) {
  return {
    repository,
    environment: { RESTIC_PASSWORD: 'sesame', ...more },
    sshKey: '',
    knownHosts: '',
    caCert: '',
  };
}

it.each([
  ['backups', {}, 'write the target as'],
  ['rclone:remote:path', {}, 'write the target as'],
  ['sftp:me@two words:path', {}, 'write the target as'],
  ['sftp:me@nas.example:path', {}, 'needs --ssh-key'],
  [
    'rest:https://me:sesame@nas.example/',
    {},
    /^the target must not hold a login: put it into the keys file$/,
  ],
  ['s3:nas.example/bucket', {}, 'must set AWS_ACCESS_KEY_ID'],
  ['/backups', { RESTIC_PASSWORD_COMMAND: 'true' }, 'may only set'],
  ['/backups', { RESTIC_PASSWORD: '' }, 'must set RESTIC_PASSWORD'],
])('the target %s with %j is refused', (repository, more, message) => {
  expect(() => checkTarget(target(repository, more))).toThrow(message);
});

it("restic's words lose the passwords, also in an address", () => {
  const rest = target('rest:https://nas.example/a', {
    RESTIC_REST_USERNAME: 'me',
    RESTIC_REST_PASSWORD: 'a/b@c',
  });
  expect(withoutSecrets(rest, `${invocationOf(rest).env['RESTIC_REPOSITORY']} sesame`)).toBe(
    'rest:https://nas.example/a ***',
  );
});

it('a missing program is named with its package', async () => {
  await expect(requireProgram('no-such-restic', 'restic')).rejects.toThrow('`apt-get install restic`');
});
