import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { startedKind } from './server_command.ts';

it.each([
  [['postgres', '-c', 'fsync=on'], 'postgres'],
  [['gosu', 'postgres', 'postgres'], 'postgres'],
  [['sh', '-c', 'exec /usr/lib/postgresql/17/bin/postgres -h 0.0.0.0'], 'postgres'],
  [['docker-entrypoint.sh', 'bash', '-ec', 'cd /data && redis-server --requirepass "$PASSWORD"'], 'redis'],
  [['/bin/sh', '-c', 'chown mysql /data\nTZ=Europe/Rome su-exec mysql \\\n mariadbd'], 'mysql'],
  [['sh', '-c', 'if test -e /ready; then exec docker-entrypoint.sh mongod; fi'], 'mongo'],
  [['gosu', 'postgres', 'psql'], undefined],
  [['sh', '-c', 'until pg_isready -h postgres; do sleep 1; done; pg_dump -U postgres postgres'], undefined],
  [['sh', '-c', 'postgres --version && chown -R postgres /data'], undefined],
  [['sh', '-c', 'psql -h db \\\n postgres'], undefined],
  [['sh', '/backup.sh', 'postgres'], undefined],
  [['sh', '-c'], undefined],
])('%j starts the server %s', (words, kind) => {
  expect(startedKind(words)).toBe(kind);
});

it('a server after any other commands of a script is found, and an argument is none', async () => {
  const other = fc.array(fc.constantFrom('cd /data', 'echo postgres', 'A=1 true', 'sleep 1', ''));
  const operator = fc.constantFrom('; ', ' && ', ' || ', '\n');
  await fc.assert(
    fc.property(other, operator, (commands, between) => {
      expect(startedKind(['sh', '-c', commands.join(between)])).toBeUndefined();
      expect(startedKind(['sh', '-c', [...commands, 'postgres'].join(between)])).toBe('postgres');
    }),
    { seed: 1 },
  );
});
