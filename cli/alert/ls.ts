// skein alert ls: the channels, and below them the open alerts and the mutes.
import type { AlertList, ChannelJson } from '../../shared/api/alerts.ts';
import { ago, localTime } from '../../shared/formats/units.ts';
import { defineCommand } from '../command.ts';
import { toggle } from '../flags/flag.ts';
import { OBJECT_FORMAT, objectPrinter } from '../format/object.ts';
import { tableOf } from '../format/table.ts';
import { scopeText } from './scope.ts';

export const command = defineCommand({
  usage: 'alert ls [OPTIONS]',
  summary: 'List channels, open alerts and mutes',
  aliases: ['alert ls', 'alert list'],
  examples: [['alert ls', 'who is told, and of what']],
  flags: { format: OBJECT_FORMAT, quiet: toggle('Only display the names of channels', 'q') },
  args: { min: 0, max: 0 },
  async run({ api, stdout, now }, { flags }) {
    const print = flags.format === undefined ? undefined : objectPrinter(stdout, flags.format);
    const list = await api.get<AlertList>('/skein/alerts');
    if (flags.quiet) {
      stdout.write(list.Channels.map(({ Name }) => `${Name}\n`).join(''));
    } else if (print === undefined) {
      stdout.write(tablesOf(list, now()).join('\n'));
    } else {
      print(list);
    }
    return 0;
  },
});

function tablesOf({ Channels, Alerts, Mutes }: AlertList, now: number): readonly string[] {
  const channels = Channels.map((one) => [one.Name, one.Type, String(one.Waiting), stateOf(one, now)]);
  const alerts = Alerts.map(({ Title, Severity, Since }) => [Title, Severity, ago(Since, now)]);
  const mutes = Mutes.map(({ Subject, Until, Forever }) => [
    scopeText(Subject),
    Forever ? 'forever' : localTime(Until),
  ]);
  return [
    tableOf(['CHANNEL', 'TYPE', 'WAITING', 'STATE'], channels),
    ...(alerts.length === 0 ? [] : [tableOf(['ALERT', 'SEVERITY', 'BEGAN'], alerts)]),
    ...(mutes.length === 0 ? [] : [tableOf(['MUTED', 'UNTIL'], mutes)]),
  ];
}

function stateOf({ Failure }: ChannelJson, now: number): string {
  return Failure === undefined
    ? 'ok'
    : `began to fail ${ago(Failure.Since, now).toLowerCase()}: ${Failure.Reason}`;
}
