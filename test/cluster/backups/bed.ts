// What tests of backups need beside a lab: keys, servers of rclone at the lab's client, and a restic that can be held up.
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import type { OperationJson } from '../../../shared/api/operations.ts';
import { Background } from '../support/background.ts';
import type { Cluster } from '../support/cluster.ts';
import { eventually } from '../support/eventually.ts';
import { clientAddress, type Host, lab, labName } from '../support/lab.ts';

export const RESTIC = '/usr/bin/restic';
export const HAS_TOOLS = existsSync(RESTIC) && existsSync('/usr/bin/rclone');
export const WAIT_MS = 120_000;
/** Outlives the hosts. Folders below /tmp are no data. */
export const FOLDER = `/var/lib/${labName}-backup-test`;
export const KEYS_FILE = `${FOLDER}/backup.env`;
export const REST_TARGET = `rest:http://${clientAddress}:8000/shop`;
/** All passwords have this word. */
export const SECRET = 'sesame';
export const KEYS = {
  RESTIC_PASSWORD: `${SECRET} of "restic"`,
  SKEIN_PASSPHRASE: `${SECRET}-of-the-managers`,
  RESTIC_REST_USERNAME: 'skein',
  RESTIC_REST_PASSWORD: `${SECRET}@rest/$&`,
  AWS_ACCESS_KEY_ID: 'lab',
  AWS_SECRET_ACCESS_KEY: `${SECRET}-of-s3`,
};

const WRAPPER = `#!/bin/sh
echo "$*" >>${FOLDER}/arguments
for pass in draft files restore; do
  gate=${FOLDER}/gate-$(hostname)-$pass
  case $* in *--tag=skein-$pass* | "$pass --no-lock"*) while [ -e $gate ]; do touch $gate.reached; sleep 0.1; done ;; esac
done
[ ! -e ${FOLDER}/partial ] || case $* in *--tag=skein-files*) ${FOLDER}/real "$@"; echo 'unreadable file' >&2; exit 3 ;; esac
exec ${FOLDER}/real "$@"
`;

export function skein(host: Host, line: string, ...more: readonly string[]): Promise<string> {
  return lab
    .exec(host, ['skein', ...line.split(' '), ...more], { timeoutMs: WAIT_MS })
    .then(({ stdout }) => stdout);
}

/** Its exit code, and then all that it printed. */
export async function attempt(host: Host, line: string): Promise<string> {
  const { code, stdout, stderr } = await lab.exec(host, ['skein', ...line.split(' ')], {
    timeoutMs: WAIT_MS,
    mayFail: true,
  });
  return `${code} ${stdout}${stderr}`;
}

/** The newest one of the cluster. */
export async function lastOperation(cluster: Cluster, host: Host): Promise<OperationJson> {
  const [last] = (await cluster.on(host).call('GET', '/skein/operations')) as readonly OperationJson[];
  return last ?? expect.fail('there is no operation');
}

/** A script with the keys in its environment, and the folder of the REST server as its repository. */
export async function byHand(host: Host, script: string): Promise<string> {
  const start = `cd ${FOLDER}; set -a; . ./backup.env; RESTIC_REPOSITORY=rest/shop RESTIC_CACHE_DIR=cache`;
  return (await lab.exec(host, ['sh', '-ec', `${start}\n${script}`])).stdout;
}

export function useRestic(program: string): void {
  rmSync(`${FOLDER}/real`, { force: true });
  symlinkSync(program, `${FOLDER}/real`);
}

export function resticArguments(): string {
  return readFileSync(`${FOLDER}/arguments`, 'utf8');
}

/** Keeps the host's restic from beginning its first (`draft`) or second (`files`) pass, or a restore. */
export function closeGate(host: Host, pass: 'draft' | 'files' | 'restore') {
  const gate = `${FOLDER}/gate-${host}-${pass}`;
  const open = () => rmSync(gate, { force: true });
  rmSync(`${gate}.reached`, { force: true });
  writeFileSync(gate, '');
  onTestFinished(open);
  return {
    open,
    reached: () => eventually(`restic is at ${gate}`, WAIT_MS, () => existsSync(`${gate}.reached`)),
  };
}

export function serve(
  protocol: string,
  port: number,
  flags: readonly string[],
  program = 'rclone',
): Promise<Background> {
  const folder = `${FOLDER}/${protocol === 'restic' ? 'rest' : protocol}`;
  const address = `${clientAddress}:${port}`;
  const own = [`--addr=${address}`, '--config=/dev/null', `--cache-dir=${FOLDER}/cache`];
  mkdirSync(folder, { recursive: true });
  return Background.start('client', [program, 'serve', protocol, ...own, ...flags, folder], address);
}

/** Registers hooks around those of the cluster, because its daemons must find this restic. */
export function useBackupBed<T>(useCluster: () => T): T {
  let server: Background | undefined;
  beforeAll(() => {
    rmSync(FOLDER, { recursive: true, force: true });
    mkdirSync(`${FOLDER}/bin`, { recursive: true });
    writeFileSync(`${FOLDER}/bin/restic`, WRAPPER, { mode: 0o755 });
    writeFileSync(
      KEYS_FILE,
      Object.entries(KEYS)
        .map(([name, value]) => `${name}='${value}'\n`)
        .join(''),
    );
    useRestic(RESTIC);
    process.env['PATH'] = `${FOLDER}/bin:${process.env['PATH']}`;
  });
  afterAll(() => rmSync(FOLDER, { recursive: true, force: true }));
  const cluster = useCluster();
  beforeAll(async () => {
    server = await serve('restic', 8000, [
      `--user=${KEYS.RESTIC_REST_USERNAME}`,
      `--pass=${KEYS.RESTIC_REST_PASSWORD}`,
    ]);
  });
  afterAll(() => server?.end());
  return cluster;
}
