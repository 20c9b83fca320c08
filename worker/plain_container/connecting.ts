// Connects a container with a network, or disconnects it, while it runs or not.
import { errorMessage } from '../../shared/errors.ts';
import { withHostname } from '../../shared/model/networks/address_claim.ts';
import type { ContainerNetwork } from '../address_claim/api.ts';
import { containerFiles } from '../runtime/bundle/container_files.ts';
import { addHosts, removeHosts } from '../runtime/bundle/hosts_file.ts';
import type { ContainerRecord } from './api.ts';
import { type LaunchDependencies, attachRequest, withInterface } from './launch.ts';
import { withNetwork, withoutNetwork } from './network_change.ts';
import type { WrittenRecord } from './written_record.ts';

type ConnectingDependencies = Pick<LaunchDependencies, 'addresses' | 'network' | 'runtime' | 'log'>;

export interface ConnectingOptions {
  readonly isRunning: boolean;
  readonly signal: AbortSignal;
}

export async function connectNetwork(
  on: ConnectingDependencies,
  written: WrittenRecord,
  network: ContainerNetwork,
  { isRunning, signal }: ConnectingOptions,
): Promise<void> {
  const record = written.current;
  const { id, name, run } = record;
  const config = { ...record.config, networking: withNetwork(record.config.networking, network) };
  if (!isRunning || run === undefined) {
    await written.change({ config });
    return;
  }
  const aliases = withHostname(network.aliases, config.spec.hostname ?? '');
  const [given] = await on.addresses.attach(
    { containerId: id, containerName: name, networks: [{ ...network, aliases }] },
    signal,
  );
  if (given === undefined) {
    throw new Error(`invariant broken: no attachment for network ${network.target}`);
  }
  const attachment = withInterface(given, network);
  try {
    const plane = await on.network();
    const {
      bridgeAddresses = [],
      hostsLines,
      ports,
    } = await plane.connect(attachRequest({ ...record, config }, [attachment], undefined), signal);
    const addresses = attachment.networkId === 'bridge' ? bridgeAddresses : attachment.addresses;
    const attachments = [...run.attachments, { ...attachment, addresses }];
    await written.change({ config, run: { ...run, attachments, ports } });
    await changeHosts(on, id, (path) => addHosts(path, hostsLines));
  } catch (error) {
    await on.addresses.release(id, attachment.networkId);
    throw error;
  }
}

/** @param target as the container's configuration names the network */
export async function disconnectNetwork(
  on: ConnectingDependencies,
  written: WrittenRecord,
  target: string,
  { isRunning }: Pick<ConnectingOptions, 'isRunning'>,
): Promise<void> {
  const record = written.current;
  const { id, run } = record;
  const config = { ...record.config, networking: withoutNetwork(record.config.networking, target) };
  const attachment = isRunning ? run?.attachments[positionOf(record, target)] : undefined;
  if (run === undefined || attachment === undefined) {
    await written.change({ config });
    return;
  }
  const plane = await on.network();
  try {
    // The record goes first, because the next daemon removes interfaces that it does not name.
    const attachments = run.attachments.filter((one) => one !== attachment);
    await written.change({ config, run: { ...run, attachments } });
  } finally {
    await plane.disconnect(id, attachment.networkId);
    await on.addresses.release(id, attachment.networkId);
    await changeHosts(on, id, (path) => removeHosts(path, attachment.addresses));
  }
}

/** A failure is only logged, because the container's name server knows the same names. */
function changeHosts(
  on: ConnectingDependencies,
  id: string,
  change: (path: string) => Promise<void>,
): Promise<void> {
  return change(containerFiles(on.runtime.runDirectory(id)).hosts).catch((error: unknown) =>
    on.log.warn({ container: id, error: errorMessage(error) }, 'cannot change /etc/hosts of a container'),
  );
}

/** Attachments stand in the order of the networks. */
function positionOf({ config: { networking } }: ContainerRecord, target: string): number {
  return networking.kind === 'overlay' ? networking.networks.findIndex((one) => one.target === target) : 0;
}
