// skein system dial-stdio: joins the standard streams to the daemon's socket. `skein -H ssh://HOST` runs it over there.
import { connect as connectSocket } from 'node:net';
import { DEFAULT_HOST, PLAIN_OPTIONS, parseAddress } from '../client/host.ts';
import { defineCommand } from '../command.ts';
import { CliError } from '../errors.ts';
import { writePaced } from '../paced_write.ts';

export const command = defineCommand({
  usage: 'system dial-stdio',
  summary: 'Proxy the stdio stream to the daemon connection',
  examples: [['system dial-stdio', 'used by skein -H ssh://HOST']],
  flags: {},
  args: { min: 0, max: 0 },
  async run({ api, stdin, stdout }) {
    if (api.endpoint.as !== undefined) {
      throw new CliError('dial-stdio passes requests on unread, so --as cannot limit them: leave it out');
    }
    // A client that logs in here means this host, whichever context the account has chosen for its own commands.
    const endpoint =
      api.endpoint.source === 'current' ? parseAddress(DEFAULT_HOST, PLAIN_OPTIONS, {}) : api.endpoint;
    if (endpoint.kind !== 'unix') {
      throw new CliError('dial-stdio joins the socket of this machine: use --host unix:///path/to/socket');
    }
    const socket = connectSocket({ path: endpoint.path, allowHalfOpen: true });
    await new Promise<void>((resolve, reject) => {
      socket.once('connect', resolve);
      socket.once('error', (error) =>
        reject(new CliError(`no skein daemon at ${endpoint.address}: ${error.message}`)),
      );
    });
    stdin.pipe(socket);
    for await (const chunk of socket) {
      await writePaced(stdout, chunk);
    }
    return 0;
  },
});
