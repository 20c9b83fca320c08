// skein port: where the host publishes the ports of a container.
import { defineCommand } from '../command.ts';
import { CliError } from '../errors.ts';
import { naturalOrder } from '../../shared/formats/units.ts';
import { containerPath } from './copy/container_path.ts';
import type { InspectedContainer } from './inspected.ts';

export const command = defineCommand({
  usage: 'container port CONTAINER [PRIVATE_PORT[/PROTO]]',
  summary: 'List port mappings or a specific mapping for the container',
  aliases: ['container port', 'port'],
  examples: [['port web 80', 'print the address at which port 80 is reached']],
  flags: {},
  args: { min: 1, max: 2 },
  async run({ api, stdout }, { args: [name = '', port] }) {
    const { NetworkSettings } = await api.get<InspectedContainer>(containerPath(name, 'json'));
    const ports = Object.entries(NetworkSettings?.Ports ?? {});
    const wanted = port === undefined || port.includes('/') ? port : `${port}/tcp`;
    const lines = ports
      .filter(([key]) => wanted === undefined || key === wanted)
      .sort(([one], [other]) => naturalOrder(one, other))
      .flatMap(([key, bindings]) =>
        (bindings ?? []).map(({ HostIp, HostPort }) => {
          const address = `${HostIp.includes(':') ? `[${HostIp}]` : HostIp}:${HostPort}`;
          return wanted === undefined ? `${key} -> ${address}\n` : `${address}\n`;
        }),
      );
    if (wanted !== undefined && lines.length === 0) {
      throw new CliError(`Error: No public port '${wanted}' published for ${name}`);
    }
    stdout.write(lines.join(''));
    return 0;
  },
});
