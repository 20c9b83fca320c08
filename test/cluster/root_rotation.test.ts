// Rotation of the root certificate on real daemons, under autolock and with traffic. No node is lost, no request fails,
// and the old root is refused afterwards.
import { describe, expect, onTestFinished, test } from 'vitest';
import { renew } from '../../shared/enrolment/enroll.ts';
import { systemClock } from '../../shared/clock.ts';
import { loadIdentity } from '../../shared/identity/files.ts';
import { caMethods } from '../../shared/wire/methods/ca.ts';
import { outsideRoot, startSigner } from '../support/outside_ca.ts';
import { token, useCluster } from './support/cluster.ts';
import { run } from './support/command.ts';
import { useDocker } from './support/docker.ts';
import { eventually } from './support/eventually.ts';
import {
  addressOf,
  type Host,
  lab,
  logOf,
  machineAddress,
  projectRoot,
  socketOf,
  stateOf,
} from './support/lab.ts';
import { service } from './support/services.ts';
import { askWeb, OutsideTraffic } from './support/traffic.ts';

const PORT = 8080;
const cluster = useCluster({ managers: 3, workers: 1 });
const docker = useDocker('h2');

const skein = (host: Host, line: string, input = '') =>
  run(`${projectRoot}bin/skein`, ['-H', `unix://${socketOf(host)}`, ...line.split(' ')], { input });

async function tlsStatus(): Promise<string> {
  return (await docker('node ls --format {{.Hostname}}={{.TLSStatus}}')).trim().split('\n').sort().join();
}

const untilStatus = (wanted: string) =>
  eventually(wanted, 30_000, async () => expect(await tlsStatus()).toBe(wanted) ?? true);
const ALL_READY = 'h1=Ready,h2=Ready,h3=Ready,h4=Ready';
const H4_BEHIND = 'h1=Ready,h2=Ready,h3=Ready,h4=Needs Rotation';

describe('the root certificate', () => {
  test('is rotated although a node is off, the rotation is replaced, and the leader dies', async () => {
    const unlockKey = /SWMKEY\S+/.exec(await docker('swarm update --autolock=true'))?.[0];
    await cluster
      .on('h1')
      .createService(
        service('web', { replicas: 1, publish: PORT, placement: { Constraints: ['node.hostname==h2'] } }),
      );
    const [task] = await cluster.whole('web', 1);
    const [oldRoot, oldToken] = [await docker('swarm ca'), await token('Worker')];
    const oldIdentity = await loadIdentity(`${stateOf('h4')}/certificates`, Date.now());
    await eventually('h3 answers', 10_000, () => askWeb('h3', PORT));
    const traffic = new OutsideTraffic(['h2', 'h3'], PORT, 50);
    onTestFinished(async () => void (await traffic.end()));

    await lab.stop('h4', { hard: true });
    await docker('swarm ca --rotate --detach');
    await untilStatus(H4_BEHIND);
    expect((await skein('h3', 'swarm ca')).stderr).toMatch(/The rotation waits for h4 \(/);
    await docker('swarm ca --rotate --detach');
    await lab.stop('h1', { hard: true });
    await lab.start('h4');
    await lab.start('h1');
    await skein('h1', 'swarm unlock', unlockKey);
    await eventually('another root', 30_000, async () => (await docker('swarm ca')) !== oldRoot);
    await untilStatus(ALL_READY);

    expect(await token('Worker', 'h2')).not.toBe(oldToken);
    const asOld = renew(
      { clock: systemClock, caMethods },
      {
        identity: { ...oldIdentity, rootPem: await docker('swarm ca') },
        addresses: [`${addressOf('h2')}:2377`],
        signal: AbortSignal.timeout(10_000),
      },
    );
    await expect(asOld).rejects.toThrow('not signed by the root of this cluster');
    expect((await traffic.end()).failures).toEqual([]);
    expect((await cluster.running('web', 'h2')).map(({ ID }) => ID)).toEqual([task?.ID]);
  });

  test('becomes an own RSA root by docker, and its key is neither shown nor logged', async () => {
    const { certFile, keyFile, certPem, keyPem } = await outsideRoot('rsa:2048');
    const said = await docker(
      `swarm ca --rotate --ca-cert ${certFile} --ca-key ${keyFile} --cert-expiry 48h`,
    );
    expect(said).toContain('desired root digest: sha256:');
    expect(said).toContain(certPem.trim());
    expect(await tlsStatus()).toBe(ALL_READY);
    const shown = [await docker('info --format json'), await Promise.all(cluster.managers.map(logOf))];
    expect(shown.join()).not.toContain(keyPem.split('\n')[1]);
  });

  test('moves to an external CA by docker, and away from it by skein', async () => {
    const root = await outsideRoot();
    const signer = await startSigner(root, machineAddress);
    const flags = `--ca-cert ${root.certFile} --external-ca protocol=cfssl,url=${signer.url}`;
    expect(await docker(`swarm ca --rotate --quiet ${flags}`)).toBe('');
    expect(await docker('swarm ca')).toContain(root.certPem.trim());
    expect(signer.callers.length).toBeGreaterThan(cluster.hosts.length);
    expect(await docker('info')).toContain(`cfssl: ${signer.url}`);
    const { stdout } = await skein('h3', 'swarm ca --rotate');
    expect(stdout).toContain(`rotated CA certificates: 4/4 nodes\n${(await docker('swarm ca')).trim()}`);
    expect(await docker('info')).not.toContain(signer.url);
  });
});
