import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

function after(mistake: string) {
  const script = `
    import { open } from 'node:fs/promises';
    import { watchUnhandledErrors } from ${JSON.stringify(new URL('unhandled_errors.ts', import.meta.url))};
    const collecting = setInterval(gc, 10);
    watchUnhandledErrors({ error: (_, message) => { console.log(message); clearInterval(collecting); } });
    setImmediate(() => { ${mistake}; });`;
  const flags = ['--expose-gc', '--input-type=module', '--eval', script];
  return spawnSync(process.execPath, flags, { encoding: 'utf8', timeout: 120_000 });
}

it('goes on after a file was left open', () => {
  expect(after(`open('/dev/null')`)).toMatchObject({ status: 0, stdout: 'a file was left open\n' });
});

it.each(['throw new Error()', 'Promise.reject(1)'])('ends after %s', (mistake) => {
  expect(after(mistake)).toMatchObject({ status: 1, stdout: 'stopping after an unhandled error\n' });
});
