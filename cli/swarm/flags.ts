// What the swarm commands share: flags of init and update, and the cluster spec that they make.
import type { ClusterSpec, ExternalCa } from '../client/types.ts';
import { CliError, UsageError } from '../errors.ts';
import { duration, integer, listOf, toggle, unsigned } from '../flags/flag.ts';
import { csvFields } from '../opts/csv.ts';
import { readTextFile } from '../opts/text_file.ts';

/** Where a manager listens, unless --listen-addr says otherwise. */
export const DEFAULT_LISTEN_ADDRESS = '0.0.0.0:2377';

export const SPEC_FLAGS = {
  autolock: toggle('Enable manager autolocking (requiring an unlock key to start a stopped manager)'),
  'cert-expiry': duration('Validity period for node certificates (ns|us|ms|s|m|h) (default 2160h0m0s)'),
  'dispatcher-heartbeat': duration('Dispatcher heartbeat period (ns|us|ms|s|m|h) (default 5s)'),
  'external-ca': listOf(
    'Specifications of one or more certificate signing endpoints',
    parseExternalCa,
    'external-ca',
  ),
  'max-snapshots': unsigned('Number of additional Raft snapshots to retain'),
  'snapshot-interval': unsigned('Number of log entries between Raft snapshots (default 10000)'),
  'task-history-limit': integer('Task history retention limit (default 5)'),
  'wait-for-data': toggle('Let a replica wait for the node that has its data (default true)'),
};

export interface SpecValues {
  readonly autolock: boolean;
  readonly 'cert-expiry': number | undefined;
  readonly 'dispatcher-heartbeat': number | undefined;
  readonly 'external-ca': readonly ExternalCaFlag[];
  readonly 'max-snapshots': number | undefined;
  readonly 'snapshot-interval': number | undefined;
  readonly 'task-history-limit': number | undefined;
  readonly 'wait-for-data': boolean;
}

/** The present spec with what the flags say; what they do not say stays, or is left to the daemon. */
export async function changeSpec(
  present: ClusterSpec,
  flags: SpecValues,
  changed: (name: keyof SpecValues) => boolean,
): Promise<ClusterSpec> {
  return {
    ...present,
    ...(changed('wait-for-data') && {
      Labels: { ...present.Labels, 'skein.wait-for-data': String(flags['wait-for-data']) },
    }),
    Orchestration: {
      ...present.Orchestration,
      ...given('TaskHistoryRetentionLimit', flags['task-history-limit']),
    },
    Raft: {
      ...present.Raft,
      ...given('SnapshotInterval', flags['snapshot-interval']),
      ...given('KeepOldSnapshots', flags['max-snapshots']),
    },
    Dispatcher: { ...present.Dispatcher, ...given('HeartbeatPeriod', flags['dispatcher-heartbeat']) },
    CAConfig: {
      ...present.CAConfig,
      ...given('NodeCertExpiry', flags['cert-expiry']),
      ...(changed('external-ca') && { ExternalCAs: await readExternalCas(flags['external-ca']) }),
    },
    EncryptionConfig: {
      ...present.EncryptionConfig,
      ...(changed('autolock') && { AutoLockManagers: flags.autolock }),
    },
  };
}

function given(name: string, value: number | undefined): Readonly<Record<string, number>> {
  return value === undefined ? {} : { [name]: value };
}

interface ExternalCaFlag extends ExternalCa {
  readonly certificateFile: string | undefined;
}

export function readExternalCas(flags: readonly ExternalCaFlag[]): Promise<readonly ExternalCa[]> {
  return Promise.all(
    flags.map(async ({ certificateFile, ...rest }) =>
      certificateFile === undefined ? rest : { ...rest, CACert: await readPem(certificateFile) },
    ),
  );
}

/** The daemon would take an empty file for none. */
export async function readPem(path: string): Promise<string> {
  const pem = await readTextFile(path, 'PEM file');
  if (!pem.includes('-----BEGIN ')) {
    throw new CliError(`${path} is not in PEM format`);
  }
  return pem;
}

/** `protocol=cfssl,url=https://…[,cacert=file]`. The certificate file is read when the command runs. */
function parseExternalCa(value: string): ExternalCaFlag {
  const fields = Object.fromEntries(
    csvFields(value).map((field) => {
      const [key = '', ...rest] = field.split('=');
      if (rest.length === 0) {
        throw new UsageError(`invalid field '${field}' must be a key=value pair`);
      }
      return [key.trim().toLowerCase(), rest.join('=')];
    }),
  );
  const { protocol = '', url = '', cacert, ...options } = fields;
  if (protocol.toLowerCase() !== 'cfssl') {
    throw new UsageError('the external-ca option needs a protocol= parameter, cfssl is the only one');
  }
  if (url === '') {
    throw new UsageError('the external-ca option needs a url= parameter');
  }
  return {
    Protocol: 'cfssl',
    URL: url,
    certificateFile: cacert,
    ...(Object.keys(options).length > 0 && { Options: options }),
  };
}
