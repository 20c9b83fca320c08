// The flags that stand before the command's name. Most of them choose the daemon.
import { DEFAULT_HOST, type HostOptions } from './client/host.ts';
import { CliError, EXIT_USAGE } from './errors.ts';
import { list, text, toggle, type Values } from './flags/flag.ts';

export const GLOBAL_FLAGS = {
  as: text('Act with the rights of this grant, to see what it may do'),
  context: text('Name of the context to use (or SKEIN_CONTEXT; default: see `skein context use`)'),
  host: list(
    `Daemon socket to connect to (or SKEIN_HOST, DOCKER_HOST; default ${DEFAULT_HOST})`,
    'H',
    'string',
  ),
  tls: toggle('Use TLS without checking the daemon'),
  tlscacert: text('Trust certificates signed only by this CA'),
  tlscert: text('Path to TLS certificate file'),
  tlskey: text('Path to TLS key file'),
  tlsverify: toggle('Use TLS and verify the daemon (or DOCKER_TLS_VERIFY)'),
  version: toggle('Print version information and quit', 'v'),
};

export function hostOptions(flags: Values<typeof GLOBAL_FLAGS>): HostOptions {
  if (flags.host.length > 1) {
    throw new CliError('specify only one -H', { exitCode: EXIT_USAGE });
  }
  return {
    as: flags.as,
    context: flags.context,
    host: flags.host[0],
    tls: flags.tls,
    tlsVerify: flags.tlsverify,
    tlsCaCert: flags.tlscacert,
    tlsCert: flags.tlscert,
    tlsKey: flags.tlskey,
  };
}
