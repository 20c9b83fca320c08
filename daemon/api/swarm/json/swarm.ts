// The cluster, and the requests that make, join and change one, between the Engine API's JSON and the model.
import type { AcmeKeys } from '../../../../shared/model/certificate.ts';
import { SkeinError } from '../../../../shared/errors.ts';
import { logDriverMistake } from '../../../../shared/logging/log_driver.ts';
import { refuseHidden } from '../../access/sent_back.ts';
import { notImplemented } from '../../errors.ts';
import {
  type Cluster,
  type ClusterSpec,
  type ExternalCa,
  type LogDriver,
  type SigningCa,
  trustedRoots,
} from '../../../../shared/model/cluster.ts';
import type { InitRequest, JoinRequest } from '../../backend.ts';
import { compact, type Fields, mapOrNothing, nanoseconds, timestamp } from '../../fields.ts';
import { writeTlsInfo } from './node.ts';

/** Docker refuses any other. */
const DEFAULT_NAME = 'default';
/** The only protocol of external CAs, as in Docker. */
const CFSSL = 'cfssl';
const AVAILABILITIES = ['active', 'pause', 'drain'] as const;

export function readInitRequest(json: Fields): InitRequest {
  return {
    listenAddr: json.string('ListenAddr'),
    advertiseAddr: json.string('AdvertiseAddr'),
    dataPathAddr: json.string('DataPathAddr'),
    dataPathPort: json.unsigned('DataPathPort'),
    defaultAddressPool: json.strings('DefaultAddrPool'),
    subnetSize: json.unsigned('SubnetSize'),
    forceNewCluster: json.boolean('ForceNewCluster'),
    availability: json.word('Availability', AVAILABILITIES, 'active'),
    spec: {
      ...readInitSpec(json.section('Spec')),
      ...(json.boolean('AutoLockManagers') && { autoLockManagers: true }),
    },
  };
}

function readInitSpec(json: Fields): InitRequest['spec'] {
  const labels = json.object('Labels') === undefined ? undefined : json.stringMap('Labels');
  const taskHistoryRetentionLimit = json.section('Orchestration').optionalNumber('TaskHistoryRetentionLimit');
  const raft = json.section('Raft');
  // Go's clients send 0 for what they do not set.
  const snapshotInterval = raft.unsigned('SnapshotInterval');
  const keepOldSnapshots = raft.optionalUnsigned('KeepOldSnapshots');
  const logEntriesForSlowFollowers = raft.unsigned('LogEntriesForSlowFollowers');
  const heartbeatTick = raft.unsigned('HeartbeatTick');
  const electionTick = raft.unsigned('ElectionTick');
  const heartbeatPeriodMs = json.section('Dispatcher').optionalDurationMs('HeartbeatPeriod');
  const ca = json.section('CAConfig');
  if (!['', DEFAULT_NAME].includes(json.string('Name'))) {
    throw new SkeinError(
      'invalid',
      'bad-name',
      `invalid Spec.Name: a swarm is always called ${DEFAULT_NAME}`,
    );
  }
  const nodeCertExpiryMs = ca.optionalDurationMs('NodeCertExpiry');
  const autoLockManagers = json.section('EncryptionConfig').optionalBoolean('AutoLockManagers');
  const logDriver = readTaskLogDriver(json);
  const mistake = logDriver && logDriverMistake(logDriver);
  if (mistake !== undefined) {
    throw new SkeinError('invalid', 'bad-field', `invalid Spec.TaskDefaults.LogDriver: ${mistake}`);
  }
  return {
    ...(labels !== undefined && { labels }),
    ...(taskHistoryRetentionLimit !== undefined && { taskHistoryRetentionLimit }),
    ...(snapshotInterval > 0 && { snapshotInterval }),
    ...(logEntriesForSlowFollowers > 0 && { logEntriesForSlowFollowers }),
    ...(heartbeatTick > 0 && { heartbeatTick }),
    ...(electionTick > 0 && { electionTick }),
    ...(keepOldSnapshots !== undefined && { keepOldSnapshots }),
    ...(heartbeatPeriodMs !== undefined && heartbeatPeriodMs > 0 && { heartbeatPeriodMs }),
    ...(nodeCertExpiryMs !== undefined && nodeCertExpiryMs > 0 && { nodeCertExpiryMs }),
    ...(ca.unsigned('ForceRotate') > 0 && { forceRotate: ca.unsigned('ForceRotate') }),
    ...readSigningCa(json),
    ...readExternalCas(ca),
    ...(autoLockManagers !== undefined && { autoLockManagers }),
    ...(logDriver !== undefined && { logDriver }),
  };
}

function readTaskLogDriver(spec: Fields): LogDriver | undefined {
  const json = spec.section('TaskDefaults').object('LogDriver');
  return json && { name: json.string('Name'), options: json.stringMap('Options') };
}

/** The root that a cluster's spec brings. It is no part of the stored spec, so it is never shown. */
export function readSigningCa(spec: Fields): { readonly signingCa?: SigningCa } {
  const ca = spec.section('CAConfig');
  const [certPem, keyPem] = [ca.string('SigningCACert'), ca.string('SigningCAKey')];
  return certPem === '' && keyPem === '' ? {} : { signingCa: { certPem, keyPem } };
}

/** A list that is left out keeps the present one. An empty list removes it. */
function readExternalCas(
  ca: Fields,
  present: readonly ExternalCa[] = [],
): { readonly externalCas?: readonly ExternalCa[] } {
  const externalCas = ca.has('ExternalCAs') ? ca.objects('ExternalCAs').map(readExternalCa) : present;
  return externalCas.length === 0 ? {} : { externalCas };
}

function readExternalCa(json: Fields): ExternalCa {
  json.word('Protocol', [CFSSL], CFSSL);
  const [option] = Object.keys(json.stringMap('Options'));
  if (option !== undefined) {
    throw notImplemented(`the option ${option} of an external CA`);
  }
  return { url: json.string('URL'), caCertPem: json.string('CACert') };
}

export function readJoinRequest(json: Fields): JoinRequest {
  return {
    listenAddr: json.string('ListenAddr'),
    advertiseAddr: json.string('AdvertiseAddr'),
    dataPathAddr: json.string('DataPathAddr'),
    remoteAddrs: json.strings('RemoteAddrs'),
    joinToken: json.string('JoinToken'),
    availability: json.word('Availability', AVAILABILITIES, 'active'),
  };
}

/** `POST /swarm/update`: the whole spec; what the JSON leaves out keeps its present value. */
export function readClusterSpec(json: Fields, present: ClusterSpec): ClusterSpec {
  refuseHidden(json.stringMap('Labels'));
  const orchestration = json.section('Orchestration');
  const raft = json.section('Raft');
  const ca = json.section('CAConfig');
  const logDriver = readTaskLogDriver(json);
  return {
    name: json.optionalString('Name') ?? present.name,
    labels: json.object('Labels') === undefined ? present.labels : json.stringMap('Labels'),
    orchestration: {
      taskHistoryRetentionLimit:
        orchestration.optionalNumber('TaskHistoryRetentionLimit') ??
        present.orchestration.taskHistoryRetentionLimit,
    },
    raft: {
      snapshotInterval: raft.unsigned('SnapshotInterval') || present.raft.snapshotInterval,
      keepOldSnapshots: raft.optionalUnsigned('KeepOldSnapshots') ?? present.raft.keepOldSnapshots,
      logEntriesForSlowFollowers:
        raft.unsigned('LogEntriesForSlowFollowers') || present.raft.logEntriesForSlowFollowers,
      heartbeatTick: raft.unsigned('HeartbeatTick') || present.raft.heartbeatTick,
      electionTick: raft.unsigned('ElectionTick') || present.raft.electionTick,
    },
    dispatcher: {
      heartbeatPeriodMs:
        json.section('Dispatcher').optionalDurationMs('HeartbeatPeriod') ??
        present.dispatcher.heartbeatPeriodMs,
    },
    ca: {
      nodeCertExpiryMs: ca.optionalDurationMs('NodeCertExpiry') ?? present.ca.nodeCertExpiryMs,
      forceRotate: ca.optionalUnsigned('ForceRotate') ?? present.ca.forceRotate,
      ...readExternalCas(ca, present.ca.externalCas),
    },
    encryption: {
      autoLockManagers:
        json.section('EncryptionConfig').optionalBoolean('AutoLockManagers') ??
        present.encryption.autoLockManagers,
    },
    taskDefaults: logDriver === undefined ? present.taskDefaults : { logDriver },
  };
}

/** The cluster as `docker info` shows it, without tokens. */
export function writeClusterInfo(cluster: Cluster): Record<string, unknown> {
  const { spec } = cluster;
  return {
    ID: cluster.id,
    Version: { Index: cluster.meta.version },
    CreatedAt: timestamp(cluster.meta.createdAt),
    UpdatedAt: timestamp(cluster.meta.updatedAt),
    Spec: {
      Name: spec.name,
      Labels: mapOrNothing(spec.labels) ?? {},
      Orchestration: { TaskHistoryRetentionLimit: spec.orchestration.taskHistoryRetentionLimit },
      Raft: {
        SnapshotInterval: spec.raft.snapshotInterval,
        KeepOldSnapshots: spec.raft.keepOldSnapshots,
        LogEntriesForSlowFollowers: spec.raft.logEntriesForSlowFollowers,
        ElectionTick: spec.raft.electionTick,
        HeartbeatTick: spec.raft.heartbeatTick,
      },
      Dispatcher: { HeartbeatPeriod: nanoseconds(spec.dispatcher.heartbeatPeriodMs) },
      CAConfig: compact({
        NodeCertExpiry: nanoseconds(spec.ca.nodeCertExpiryMs),
        ForceRotate: spec.ca.forceRotate === 0 ? undefined : spec.ca.forceRotate,
        ExternalCAs: spec.ca.externalCas?.map(({ url, caCertPem }) => ({
          Protocol: CFSSL,
          URL: url,
          CACert: caCertPem,
        })),
      }),
      TaskDefaults:
        spec.taskDefaults.logDriver === undefined
          ? {}
          : {
              LogDriver: {
                Name: spec.taskDefaults.logDriver.name,
                Options: spec.taskDefaults.logDriver.options,
              },
            },
      EncryptionConfig: { AutoLockManagers: spec.encryption.autoLockManagers },
    },
    TLSInfo: writeTlsInfo(trustedRoots(cluster.rootCa)),
    RootRotationInProgress: cluster.rootCa.rotation !== undefined,
    DataPathPort: cluster.dataPathPort,
    DefaultAddrPool: cluster.defaultAddressPool,
    SubnetSize: cluster.subnetSize,
  };
}

export function writeCluster(cluster: Cluster): Record<string, unknown> {
  const { joinTokens } = cluster.rootCa;
  return {
    ...writeClusterInfo(cluster),
    JoinTokens: { Worker: joinTokens.worker, Manager: joinTokens.manager },
  };
}

/** skein's own part of an update. A key that is left out stays as it is. */
export function readAcmeKeys(spec: Fields): { readonly acmeKeys?: AcmeKeys } {
  const keys = spec.object('AcmeKeys');
  const dns = keys?.optionalString('DNS');
  const binding = keys?.optionalString('EAB');
  return keys
    ? { acmeKeys: { ...(dns !== undefined && { dns }), ...(binding !== undefined && { binding }) } }
    : {};
}
