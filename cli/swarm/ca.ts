// skein swarm ca: shows the root certificate, or asks for a new root.
import type { Swarm, SwarmNode } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { CliError, UsageError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { OBJECT_FORMAT, objectPrinter } from '../format/object.ts';
import { followMoves } from '../progress/moves.ts';
import { changeSwarm } from './change.ts';
import { readExternalCas, readPem, SPEC_FLAGS } from './flags.ts';
import { awaitedNodes, namesOf, rotationProgress } from './rotation.ts';

export const command = defineCommand({
  usage: 'swarm ca [OPTIONS]',
  summary: 'Display and rotate the root CA',
  examples: [
    ['swarm ca', 'print the root certificate of the swarm'],
    ['swarm ca --rotate', 'replace it with a new one, on every node'],
    ['swarm ca --rotate --ca-cert ca.pem --ca-key ca.key', 'replace it with a root of your own'],
  ],
  flags: {
    'ca-cert': text(
      'Path to the PEM-formatted root CA certificate to use for the new cluster',
      undefined,
      'pem-file',
    ),
    'ca-key': text('Path to the PEM-formatted root CA key to use for the new cluster', undefined, 'pem-file'),
    'cert-expiry': SPEC_FLAGS['cert-expiry'],
    detach: toggle('Exit immediately instead of waiting for the root rotation to converge', 'd'),
    'external-ca': SPEC_FLAGS['external-ca'],
    format: OBJECT_FORMAT,
    quiet: toggle('Suppress progress output', 'q'),
    rotate: toggle('Rotate the swarm CA - if no certificate or key are provided, new ones will be generated'),
  },
  args: { min: 0, max: 0 },
  async run(context, { flags, changed }) {
    const { api } = context;
    if (!flags.rotate) {
      const swarm = await api.get<Swarm>('/swarm');
      if (changed('ca-cert') || changed('ca-key') || changed('cert-expiry') || changed('external-ca')) {
        throw new UsageError('these flags require --rotate');
      }
      printRoot(context, swarm, flags.format);
      await noteRotation(context, swarm);
      return 0;
    }
    const { 'ca-cert': certificate, 'ca-key': key, 'cert-expiry': expiry, 'external-ca': signers } = flags;
    if (certificate === undefined && (key !== undefined || signers.length > 0)) {
      throw new UsageError('--ca-key and --external-ca need the root certificate: give --ca-cert too');
    }
    if (certificate !== undefined && key === undefined && signers.length === 0) {
      throw new UsageError('--ca-cert needs --ca-key or --external-ca');
    }
    const given = {
      ...(certificate !== undefined && { SigningCACert: await readPem(certificate) }),
      ...(key !== undefined && { SigningCAKey: await readPem(key) }),
      ...(expiry !== undefined && { NodeCertExpiry: expiry }),
      ...(signers.length > 0 && { ExternalCAs: await readExternalCas(signers) }),
    };
    await changeSwarm(api, (spec) => {
      const forced = certificate === undefined && { ForceRotate: (spec.CAConfig?.ForceRotate ?? 0) + 1 };
      return { ...spec, CAConfig: { ...spec.CAConfig, ...forced, ...given } };
    });
    // With --format the output is for a program.
    const rotated = flags.detach
      ? undefined
      : await follow(context, flags.quiet || flags.format !== undefined);
    if (rotated !== undefined && !flags.quiet) {
      printRoot(context, rotated, flags.format);
    }
    return 0;
  },
});

function printRoot({ stdout }: Context, { TLSInfo }: Swarm, format: string | undefined): void {
  if (TLSInfo?.TrustRoot === undefined) {
    throw new CliError('No CA information available');
  }
  const root = TLSInfo.TrustRoot.trimEnd();
  if (format === undefined) {
    stdout.write(`${root}\n`);
  } else {
    objectPrinter(stdout, format)({ TrustRoot: root });
  }
}

async function noteRotation({ api, stderr }: Context, swarm: Swarm): Promise<void> {
  if (swarm.RootRotationInProgress === true) {
    const awaited = awaitedNodes(swarm, await api.get<readonly SwarmNode[]>('/nodes'));
    const names = namesOf(awaited).replace(/\p{Cc}+/gu, ' ');
    stderr.write(`This root is being replaced.${names === '' ? '' : ` The rotation waits for ${names}.`}\n`);
  }
}

/** @returns the swarm with its new root; undefined after Ctrl-C */
async function follow(context: Context, quiet: boolean): Promise<Swarm | undefined> {
  const look = async () => {
    const swarm = await context.api.get<Swarm>('/swarm');
    return { swarm, ...rotationProgress(swarm, await context.api.get<readonly SwarmNode[]>('/nodes')) };
  };
  return (await followMoves(context, quiet, look, '"skein swarm ca" names the nodes that it waits for.'))
    ?.swarm;
}
