// The limits for the logs of removed tasks. They stand in labels of the swarm, so that `docker swarm update` keeps them.
import type { Client } from '../client/client.ts';
import type { ClusterSpec, SwarmNode } from '../client/types.ts';
import { CliError } from '../errors.ts';
import { text, type Values } from '../flags/flag.ts';

export const LOG_KEEP_FLAGS = {
  'log-keep': text(
    'How long nodes keep the logs of removed tasks, or 0 (default 14d)',
    undefined,
    'duration',
  ),
  'log-keep-size': text('Room for these logs on each node, or 0 (default 1g)', undefined, 'bytes'),
};

/** The leader checks the values. One of an earlier release would store any label, so its release is checked here. */
export async function withLogKeep(
  api: Client,
  spec: ClusterSpec,
  { 'log-keep': age, 'log-keep-size': size }: Values<typeof LOG_KEEP_FLAGS>,
): Promise<ClusterSpec> {
  if (age === undefined && size === undefined) {
    return spec;
  }
  const managers = await api.get<readonly SwarmNode[]>('/nodes', { filters: { role: ['manager'] } });
  const leader = managers.find(({ ManagerStatus }) => ManagerStatus?.Leader === true)?.Description;
  if (
    leader?.Engine?.Plugins?.some(({ Type, Name }) => Type === 'Feature' && Name === 'kept-logs') === false
  ) {
    throw new CliError(
      `a limit for kept logs needs this release on every node: upgrade ${leader.Hostname} first`,
    );
  }
  return {
    ...spec,
    Labels: {
      ...spec.Labels,
      ...(age !== undefined && { 'skein.log-keep': age }),
      ...(size !== undefined && { 'skein.log-keep-size': size }),
    },
  };
}
