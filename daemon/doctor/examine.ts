// Collects the facts of this node. It judges nothing, and connects only to nodes of its own cluster.
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createConnection } from 'node:net';
import { findHook, hookSearchPath } from '../../shared/acme_hook.ts';
import { ACME_LABELS } from '../../shared/api/https_labels.ts';
import { endsWithin, withTimeLimit } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import { parseCertificates } from '../../shared/identity/certificate.ts';
import type { ManagerPeer } from '../../shared/protocol/dispatcher.ts';
import { readUnixText } from '../../shared/formats/typed_text.ts';
import type { ImageStore } from '../../worker/image/api.ts';
import type { NetworkReport } from '../../worker/network/api.ts';
import type { AccessLog } from '../../worker/proxy/access_log/access_log.ts';
import { DEFAULT_CLUSTER_PORT, parseHostPort } from '../host/addresses.ts';
import type { HostPart } from '../../shared/doctor/host_parts.ts';
import type { DiskSurvey } from './disk_survey.ts';
import type { SwarmNode } from '../node/swarm_node.ts';
import {
  type CertificateLife,
  MAX_FACTS,
  type NodeFacts,
  type SilentPeer,
  type DockerSettings,
} from '../../shared/doctor/facts.ts';

/** The kernel repeats a lost first packet after one second. */
const CONNECT_MS = 2_000;

export interface ExamineDependencies {
  readonly clock: Clock;
  readonly node: Pick<SwarmNode, 'status' | 'standing' | 'checkNetworks' | 'control' | 'findings'>;
  readonly images: Pick<ImageStore, 'find'>;
  readonly accessLog: Pick<AccessLog, 'answers'>;
  readonly disks: Pick<DiskSurvey, 'facts'>;
  readonly missingParts: () => readonly HostPart[];
  readonly dockerSettings: () => Promise<DockerSettings>;
  readonly sshProblem: () => Promise<NodeFacts['sshProblem']>;
}

export interface ExamineOptions {
  /** File of `--tlscert`. */
  readonly apiCertificate: string | undefined;
}

export async function examine(
  { clock, node, images, disks, accessLog, missingParts, dockerSettings, sshProblem }: ExamineDependencies,
  { apiCertificate }: ExamineOptions,
  wantedImages: readonly string[],
  skipsLinks: boolean,
): Promise<NodeFacts> {
  const beganAt = clock.now();
  const identity = node.standing()?.identity;
  const others = node.status().remoteManagers.filter(({ nodeId }) => nodeId !== identity?.nodeId);
  const [diskFacts, managers, networks, api, dnsHookProblem] = await Promise.all([
    disks.facts(),
    Promise.all((skipsLinks ? [] : others).map((manager) => ifSilent(clock, manager))),
    skipsLinks || identity === undefined
      ? undefined
      : node.checkNetworks().then(networkFacts, (error: unknown) => ({
          silent: [],
          problems: [errorMessage(error)],
          notes: [],
          isCutOff: false,
        })),
    apiLife(apiCertificate),
    identity?.role === 'manager' ? hookProblem(clock, node) : undefined,
  ]);
  const own =
    identity === undefined
      ? []
      : [...lifeOf('node', identity.certificateChainPem), ...lifeOf('root', identity.rootPem)];
  return {
    beganAt,
    ...diskFacts,
    missingParts: missingParts(),
    certificates: [...own, ...api],
    silentPeers: [...managers.flat(), ...(networks?.silent ?? [])].slice(0, MAX_FACTS),
    networkProblems: networks?.problems.slice(0, MAX_FACTS) ?? [],
    networkNotes: networks?.notes ?? [],
    isCutOff: networks?.isCutOff ?? false,
    missingImages: wantedImages
      .slice(0, MAX_FACTS)
      .flatMap((image, index) => (images.find(image) === undefined ? [index] : [])),
    dockerSettings: await dockerSettings(),
    sshProblem: await sshProblem(),
    ...(dnsHookProblem !== undefined && { dnsHookProblem }),
    ...(node.status().isManagerBehind && { isManagerBehind: true }),
    siteAnswers: accessLog.answers().slice(0, MAX_FACTS),
    endedAt: clock.now(),
  };
}

/** Any manager may lead at the next renewal. */
async function hookProblem(clock: Clock, node: ExamineDependencies['node']): Promise<string | undefined> {
  // A manager that cannot read the cluster has a finding of its own.
  const cluster = await withTimeLimit({ clock, limitMs: CONNECT_MS }, async (signal) =>
    node.control().getCluster({ peer: { kind: 'local' }, signal }),
  ).catch(() => undefined);
  const name = cluster?.spec.labels[ACME_LABELS.dns];
  const hook = name ? await findHook(name, hookSearchPath(process.env)) : undefined;
  return hook?.kind === 'unusable' ? hook.problem : undefined;
}

function lifeOf(kind: CertificateLife['kind'], pem: string): readonly CertificateLife[] {
  return parseCertificates(pem)
    .slice(0, 1)
    .map(({ validFrom, validTo }) => ({
      kind,
      notBefore: Date.parse(validFrom),
      notAfter: Date.parse(validTo),
    }));
}

async function apiLife(file: string | undefined): Promise<readonly CertificateLife[]> {
  try {
    return file === undefined ? [] : lifeOf('api', readUnixText(await readFile(file)));
  } catch {
    // skeind could read the file at its start. While somebody replaces it, the other facts are still wanted.
    return [];
  }
}

async function ifSilent(clock: Clock, { nodeId, address }: ManagerPeer): Promise<readonly SilentPeer[]> {
  const { host, port } = parseHostPort(address, 'address', DEFAULT_CLUSTER_PORT);
  const socket = createConnection({ host, port });
  const answers = await endsWithin(clock, CONNECT_MS, once(socket, 'connect')).catch(() => false);
  socket.destroy();
  return answers ? [] : [{ nodeId, protocol: 'tcp', port, address: host }];
}

/** A peer that is silent in several networks counts once. */
function networkFacts(reports: readonly NetworkReport[]) {
  const silent = new Map<string, SilentPeer>();
  const problems: string[] = [];
  for (const { name, silentTunnels = [], peers = [], problems: all } of reports) {
    const told = new Set(silentTunnels.map(({ problem }) => problem));
    problems.push(...all.filter((problem) => !told.has(problem)).map((problem) => `${name}: ${problem}`));
    for (const { nodeId, address, port } of silentTunnels) {
      silent.set(`udp ${nodeId}`, { nodeId, protocol: 'udp', port, address });
    }
    for (const { nodeId, address, problem, sent, received } of peers) {
      if (problem !== undefined && sent > 0 && received === 0) {
        silent.set(`esp ${nodeId}`, { nodeId, protocol: 'esp', port: 0, address });
      } else if (problem !== undefined) {
        problems.push(`${name}, to ${address}: ${problem}`);
      }
    }
  }
  return {
    silent: [...silent.values()],
    problems,
    notes: reports.flatMap(({ name, notes = [] }) => notes.map((note) => `${name}: ${note}`)),
    isCutOff: reports.some(({ isCutOff }) => isCutOff),
  };
}
