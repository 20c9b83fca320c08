// skein domain renew
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';

export const command = defineCommand({
  usage: 'domain renew DOMAIN [DOMAIN...]',
  summary: 'Ask for a new certificate now',
  examples: [['domain renew shop.example.com', 'retry after a change in DNS; `domain ls` shows the outcome']],
  flags: {},
  args: { min: 1 },
  run({ api, stdout }, { args }) {
    return forEach(args, async (name) => {
      await api.post('/skein/domains/renew', { query: { name } });
      stdout.write(`${name}\n`);
    });
  },
});
