// skein context create: stores the addresses of a cluster's managers under a name, once they have proved to be one cluster.
import { Client } from '../client/client.ts';
import { type Address, PLAIN_OPTIONS, parseAddress } from '../client/host.ts';
import { defineCommand } from '../command.ts';
import { CliError, UsageError } from '../errors.ts';
import { survey } from './reach.ts';
import { ContextStore, DEFAULT_CONTEXT, isContextName, MAX_ADDRESSES, NAME_RULE } from './store.ts';

export const command = defineCommand({
  usage: 'context create NAME ADDRESS [ADDRESS...]',
  summary: 'Give the managers of a cluster a name',
  examples: [
    ['context create prod ssh://skein@h1 ssh://skein@h2 ssh://skein@h3', 'commands take one that answers'],
  ],
  flags: {},
  args: { min: 2, max: 1 + MAX_ADDRESSES },
  async run({ api, env, stdout, stderr }, { args: [name = '', ...given] }) {
    const store = new ContextStore(env);
    checkName(name, store);
    const addresses = [...new Set(given)];
    const options = api.endpoint.options ?? PLAIN_OPTIONS;
    for (const address of addresses) {
      if (/^https?:/.test(address)) {
        throw new UsageError(`a context cannot have ${address}: write ssh://user@host or tcp://host:port`);
      }
      parseAddress(address, options, env);
    }
    const open = (address: Address) => new Client(address);
    const findings = await survey({ open, options, env }, addresses);
    const managers = findings.filter((finding) => finding.kind === 'manager');
    if (new Set(managers.map(({ clusterId }) => clusterId)).size > 1) {
      const lines = managers.map(({ address, clusterId }) => `\n  ${address}: cluster ${clusterId}`);
      throw new CliError(
        `these addresses lead to different clusters, so each needs a context:${lines.join('')}`,
      );
    }
    for (const finding of findings) {
      if (finding.kind !== 'manager') {
        stderr.write(`Warning: ${finding.address}: ${finding.reason}\n`);
      }
    }
    // ssh's questions may have taken minutes.
    checkName(name, store);
    const [first] = managers;
    store.write(name, { Addresses: addresses, ClusterID: first?.clusterId, Preferred: first?.address });
    stdout.write(`${name}\n`);
    if (stderr.isTTY === true) {
      stderr.write(`To send your commands there, run \`skein context use ${name}\`\n`);
    }
    return 0;
  },
});

function checkName(name: string, store: ContextStore): void {
  if (!isContextName(name)) {
    throw new UsageError(`invalid context name ${JSON.stringify(name)}: use ${NAME_RULE}`);
  }
  if (name === DEFAULT_CONTEXT) {
    throw new UsageError(`the name ${name} stands for the daemon of this machine: choose another`);
  }
  if (store.names().includes(name)) {
    throw new CliError(
      `context ${name} exists: to change it, first run \`skein context rm --force ${name}\``,
    );
  }
}
