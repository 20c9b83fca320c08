// Checks a backup target, and turns it into restic's arguments, variables and files. Secrets never become arguments. Pure.
import { posix } from 'node:path';
import type { BackupTarget } from '../../shared/model/volumes/backup.ts';
import { backupInvalid } from './errors.ts';

const SECRETS = ['RESTIC_PASSWORD', 'RESTIC_REST_PASSWORD', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'];
/** Others are refused, because some make restic run a program or use another repository. */
const VARIABLES = [
  ...SECRETS,
  'RESTIC_REST_USERNAME',
  'RESTIC_COMPRESSION',
  'AWS_ACCESS_KEY_ID',
  'AWS_DEFAULT_REGION',
];
/** Characters of a whole target. It is part of the cluster's object, which is written often. */
const MAX_TARGET_LENGTH = 64 * 1024;
const SFTP_FORMS = [
  /^sftp:\/\/(?<user>\w[\w.-]*)@(?<host>\w[\w.-]*|\[[\da-f:]+\])(?::(?<port>\d{1,5}))?\/./i,
  /^sftp:(?<user>\w[\w.-]*)@(?<host>\w[\w.-]*):./,
];
const SSH_SETTINGS = [
  'BatchMode=yes',
  'IdentitiesOnly=yes',
  'StrictHostKeyChecking=yes',
  'ConnectTimeout=20',
  'ServerAliveInterval=30',
];

export interface Invocation {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Contents by name. They must be in restic's working directory. */
  readonly files: Readonly<Record<string, string>>;
}

/** @throws SkeinError `backup-invalid`. It never repeats the repository, which may hold a password. */
export function checkTarget(target: BackupTarget): void {
  const { repository, environment, sshKey, knownHosts } = target;
  const isSftp = sftpOf(repository) !== undefined;
  const isRest = /^rest:https?:\/\/[^/]/.test(repository) && URL.canParse(repository.slice('rest:'.length));
  const isS3 = /^s3:(?:https?:\/\/)?[^/]+\/[^/]/.test(repository);
  const rules: readonly (readonly [isBroken: boolean, problem: string])[] = [
    [JSON.stringify(target).length > MAX_TARGET_LENGTH, 'the keys of the target have more than 64 KiB'],
    [
      [repository, ...Object.values(environment)].some((text) => /\p{Cc}/u.test(text)),
      'the target or a password has a control character',
    ],
    [/^(?:rest|s3):.*@/.test(repository), 'the target must not hold a login: put it into the keys file'],
    [
      !(isSftp || isRest || isS3 || /^\/[^/]/.test(repository)),
      'write the target as /FOLDER, s3:HOST/BUCKET, sftp:USER@HOST:PATH or rest:https://HOST/PATH',
    ],
    [
      Object.keys(environment).some((name) => !VARIABLES.includes(name)),
      `the keys file may only set SKEIN_PASSPHRASE, ${VARIABLES.join(', ')}`,
    ],
    [!environment['RESTIC_PASSWORD'], 'the keys file must set RESTIC_PASSWORD'],
    [
      isS3 && !(environment['AWS_ACCESS_KEY_ID'] && environment['AWS_SECRET_ACCESS_KEY']),
      'for S3 the keys file must set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
    ],
    [isSftp && !(sshKey && knownHosts), 'SFTP needs --ssh-key and --known-hosts'],
    [!isSftp && sshKey + knownHosts !== '', '--ssh-key and --known-hosts are only for SFTP'],
  ];
  const [, problem] = rules.find(([isBroken]) => isBroken) ?? [];
  if (problem !== undefined) {
    throw backupInvalid(problem);
  }
}

/** One spelling for all that name the same place. It follows no link. */
export function placeOf(repository: string): string {
  const sftp = sftpOf(repository);
  const [, server = '', path = ''] =
    /^(sftp:\/\/[^/]*\/|sftp:[^:]*:|(?:rest|s3):(?:https?:\/\/)?[^/]*|)(.*)$/.exec(repository) ?? [];
  const host =
    sftp === undefined
      ? server.replace(/https?:\/\/|:(?:80|443)$/g, '')
      : `sftp:${sftp['user']}@${sftp['host']}:${sftp['port'] ?? 22}:`;
  return host.toLowerCase() + posix.normalize(`${path}/`);
}

export function invocationOf(target: BackupTarget): Invocation {
  const { environment, sshKey, knownHosts, caCert } = target;
  const sftp = sftpOf(target.repository);
  const ssh = sftp && [
    'ssh -F none -i ssh-key -o UserKnownHostsFile=known-hosts',
    ...SSH_SETTINGS.map((setting) => `-o ${setting}`),
    `-p ${sftp['port'] ?? 22} -l ${sftp['user']} ${sftp['host']?.replace(/[[\]]/g, '')} -s sftp`,
  ];
  return {
    args: [
      ...(ssh ? ['-o', `sftp.command=${ssh.join(' ')}`] : []),
      ...(caCert ? ['--cacert', 'ca.pem'] : []),
    ],
    env: { ...environment, RESTIC_REPOSITORY: withLogin(target) },
    files: {
      ...(ssh && { 'ssh-key': `${sshKey.trim()}\n`, 'known-hosts': knownHosts }),
      ...(caCert && { 'ca.pem': caCert }),
    },
  };
}

export function withoutSecrets({ environment }: BackupTarget, text: string): string {
  return SECRETS.flatMap((name) => environment[name] || [])
    .sort((a, b) => b.length - a.length)
    .reduce((rest, secret) => rest.replaceAll(secret, '***'), text.replace(/(https?:\/\/)[^\s/]*@/g, '$1'));
}

function sftpOf(repository: string) {
  return SFTP_FORMS.map((form) => form.exec(repository)?.groups).find((found) => found !== undefined);
}

/** restic 0.14 takes the login of a REST server only in the address. */
function withLogin({ repository, environment }: BackupTarget): string {
  const { RESTIC_REST_USERNAME: user = '', RESTIC_REST_PASSWORD: password = '' } = environment;
  const login = `${encodeURIComponent(user)}:${encodeURIComponent(password)}@`;
  return user === '' ? repository : repository.replace(/^rest:https?:\/\//, (start) => start + login);
}
