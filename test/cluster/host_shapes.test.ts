// The main job on hosts that are shaped like rented servers, and the doctor's answer where it cannot work.
import { afterAll, expect, test } from 'vitest';
import { ADDRESS_SHAPES } from './shapes/addresses.ts';
import { PATH_SHAPES } from './shapes/paths.ts';
import { FIREWALL_SHAPES } from './shapes/firewalls.ts';
import {
  doctor,
  expectMainJob,
  expectNoAlarm,
  LARGE_BYTES,
  PORT,
  type Shape,
  skein,
} from './shapes/shape.ts';
import { Cluster } from './support/cluster.ts';
import { addressOf, type Host, lab } from './support/lab.ts';
import { service } from './support/services.ts';

const SHAPES: readonly Shape[] = [...ADDRESS_SHAPES, ...PATH_SHAPES, ...FIREWALL_SHAPES];
const ECHO_SERVER = `cat >/www/cgi-bin/echo <<'CGI'
#!/bin/sh
body=$(head -c ${LARGE_BYTES})
printf 'Content-Type: text/plain\\r\\n\\r\\n%s\\n%s' "$(hostname)" "$body"
CGI
chmod +x /www/cgi-bin/echo; exec httpd -f -p 0.0.0.0:80 -h /www`;

const isLongRun = process.env['SKEIN_LONG_TESTS'] === '1';
const cluster = new Cluster({ managers: 1, workers: 1, swarm: false });

afterAll(() => lab.down());

async function raise({ shapes, joinFlags = '' }: Shape): Promise<void> {
  await cluster.raise();
  for (const [host, ...shape] of shapes.map((line) => line.split(' '))) {
    await lab.shape(host as Host, ...shape);
  }
  const printed = await skein('h1', `swarm init --advertise-addr ${addressOf('h1')}`);
  await skein('h2', `${/swarm join --token .*/.exec(printed)?.[0]} ${joinFlags}`);
  await cluster.on('h1').call('POST', '/networks/create', { Name: 'inner', Driver: 'overlay' });
  await cluster
    .on('h1')
    .createService(service('web', { global: true, publish: PORT, networks: ['inner'], shell: ECHO_SERVER }));
}

for (const shape of SHAPES) {
  const { name, isLong = false, isSkipped = false, broken, after } = shape;
  const title = `${name}: ${broken === undefined ? 'the main job works' : 'the doctor names the cause'}`;
  test.skipIf(isSkipped || (isLong && !isLongRun))(title, async ({ onTestFailed }) => {
    onTestFailed(() => cluster.showLogs());
    await raise(shape);
    if (broken === undefined) {
      await cluster.whole('web', 2);
      await expectMainJob();
      await expectNoAlarm();
    } else {
      await expect.poll(() => doctor()).toMatch(broken);
    }
    await after?.();
  });
}
