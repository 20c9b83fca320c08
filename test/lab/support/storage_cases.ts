// Volumes on a server, as Docker's local driver takes them: one machine of the lab serves a directory by NFS and CIFS with
// Debian's programs, and replicas on the others share it.
import { describe, expect, test } from 'vitest';
import type { Cluster } from '../../cluster/support/cluster.ts';
import type { TaskJson } from '../../cluster/support/engine.ts';
import { eventually } from '../../cluster/support/eventually.ts';
import { addressOf, type Host, lab } from '../../cluster/support/lab.ts';
import { service } from '../../cluster/support/services.ts';
import { shell } from './kernel.ts';

const SERVER = 'h3';
const CLIENTS: readonly Host[] = ['h1', 'h2'];
const PASSWORD = 'secret,with,commas';
/**
 * Only the packages' files are on a machine: accounts and directories are what their installation would make. An NFS 4 server
 * lets nobody open files during its grace period, which is 90 s by default.
 */
const SERVE = `
printf '_rpc:x:102:65534::/run/rpcbind:/bin/false\\nanna:x:1000:1000::/:/bin/false\\n' >>/etc/passwd
mkdir -p /srv/files /run/rpcbind /run/samba /run/lock /var/lib/nfs/v4recovery /var/lib/nfs/sm
mkdir -p /etc/samba /var/lib/samba/private /var/cache/samba /var/log/samba
chmod 777 /srv/files
: >/etc/exports
modprobe nfsd && mount -t nfsd nfsd /proc/fs/nfsd
rpcbind -w && exportfs -o rw,no_root_squash,fsid=1,no_subtree_check '*:/srv/files' && rpc.mountd && rpc.nfsd -G 10 -L 10 2
printf '[global]\\ndisable netbios = yes\\nload printers = no\\n[files]\\npath = /srv/files\\nread only = no\\n' >/etc/samba/smb.conf
printf '%s\\n%s\\n' '${PASSWORD}' '${PASSWORD}' | smbpasswd -a -s anna && smbd -D`;

const OPTIONS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  nfs3: { type: 'nfs', device: ':/srv/files', o: 'addr=nas.example,nolock' },
  nfs4: { type: 'nfs', device: 'nas.example:/srv/files', o: 'nfsvers=4' },
  cifs: {
    type: 'cifs',
    device: '//nas.example/files',
    o: `username=anna,password=${PASSWORD.replaceAll(',', ',,')}`,
  },
};

function withVolume(name: string, options: Readonly<Record<string, string>>, replicas = CLIENTS.length) {
  const volume = { Type: 'volume', Source: name, Target: '/data' };
  return service(name, {
    replicas,
    shell: 'while :; do sleep 1; done',
    container: { Mounts: [{ ...volume, VolumeOptions: { DriverConfig: { Options: options } } }] },
    placement: { Constraints: [`node.hostname!=${SERVER}`], MaxReplicas: 1 },
    restart: { Condition: 'none' },
  });
}

export function storageCases(cluster: Cluster, isWhole: boolean): void {
  const inside = async (task: TaskJson, line: string): Promise<string> =>
    shell(await cluster.hostOf(task), `cd /proc/${task.Status.ContainerStatus?.PID}/root/data && ${line}`);
  const errorOf = (name: string, timeoutMs: number): Promise<string> =>
    eventually(`a rejected task of ${name}`, timeoutMs, async () => {
      const [task] = await cluster.on('h1').tasks(name);
      return task?.Status.State === 'rejected' ? task.Status.Err : undefined;
    });

  // On emulated processors these cases take minutes.
  describe.runIf(isWhole)('volumes of a machine', () => {
    test('replicas on two machines share files by NFS 3, NFS 4 and CIFS', async () => {
      await shell(SERVER, SERVE);
      for (const host of CLIENTS) {
        await shell(host, `echo ${addressOf(SERVER)} nas.example >>/etc/hosts`);
      }
      for (const [name, options] of Object.entries(OPTIONS)) {
        await cluster.on('h1').createService(withVolume(name, options));
      }
      for (const name of Object.keys(OPTIONS)) {
        const [one, other] = await cluster.whole(name, CLIENTS.length, 60_000);
        if (one === undefined || other === undefined) {
          throw new Error(`${name} has no two replicas`);
        }
        await inside(one, `echo ${name} >${name}`);
        await eventually(`the other replica of ${name} sees the file`, 10_000, async () =>
          (await inside(other, `ls; cat ${name}`)).includes(`${name}\n`),
        );
      }
      expect((await shell(SERVER, 'cat /srv/files/*')).split('\n')).toEqual(['cifs', 'nfs3', 'nfs4', '']);
    });

    test('a plain volume is held to its size', async () => {
      await cluster.on('h1').createService(withVolume('small', { size: '2m' }, 1));
      const [task] = await cluster.whole('small', 1, 30_000);
      if (task === undefined) {
        throw new Error('small has no replica');
      }
      // As in the container: the kernel holds nobody with CAP_SYS_RESOURCE to a quota.
      const write = 'setpriv --bounding-set -sys_resource dd if=/dev/zero of=full bs=64k count=64 2>&1';
      const full = await inside(task, `${write}; df -k . | tail -1`);
      expect(full).toContain('Disk quota exceeded');
      expect(full).toMatch(/ 2048 +2048 +0 +100%/);
      await cluster.remove('small');
    });

    test('a wrong password is told by the task, and is in no log', async () => {
      const options = { ...OPTIONS['cifs'], o: 'username=anna,password=guessed' };
      await cluster.on('h1').createService(withVolume('wrong', options, 1));
      expect(await errorOf('wrong', 30_000)).toMatch(
        /^cannot mount cifs \/\/nas\.example\/files \(.*\): permission denied/,
      );
      expect(await shell('h1', 'grep -cE "guessed|with,,commas" /var/lib/skein/skeind.log || true')).toBe(
        '0\n',
      );
      await cluster.remove('wrong');
    });

    test('a server that is gone holds up its own volumes only', async () => {
      for (const host of CLIENTS) {
        await lab.cut(SERVER, host);
      }
      await cluster.on('h1').createService(withVolume('late', OPTIONS['nfs4'] ?? {}, 1));
      await cluster
        .on('h1')
        .createService(service('beside', { placement: { Constraints: ['node.hostname==h1'] } }));
      await cluster.whole('beside', 1, 20_000);
      expect(await errorOf('late', 60_000)).toBe(
        'cannot mount nfs nas.example:/srv/files: no answer within 30 s',
      );
      await cluster.remove('late', 'beside');
    });

    test('nothing stays mounted after the last container', async () => {
      await cluster.remove(...Object.keys(OPTIONS));
      for (const host of CLIENTS) {
        await eventually(
          `no volume is mounted on ${host}`,
          20_000,
          async () => (await shell(host, 'grep -c /volumes/ /proc/self/mountinfo || true')) === '0\n',
        );
      }
      await lab.heal();
    });
  });
}
