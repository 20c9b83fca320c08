// skein domain ca
import { defineCommand } from '../command.ts';

export const command = defineCommand({
  usage: 'domain ca',
  summary: 'Print the root certificate of the local CA',
  examples: [['domain ca', 'print what `curl --cacert` and browsers need to trust local certificates']],
  flags: {},
  args: { min: 0, max: 0 },
  async run({ api, stdout }) {
    const { Certificate } = await api.get<{ readonly Certificate: string }>('/skein/domains/ca');
    stdout.write(Certificate);
    return 0;
  },
});
