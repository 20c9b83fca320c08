// Scenarios: a container in each state meets each verb.
import { tarOfFiles } from '../../support/images/tar.ts';
import type { Json, Player, Scenarios } from './player.ts';

const TALK = 'echo new >/new; echo err >&2; echo out';
const said = (player: Player, name: string, word: string) =>
  player.until(`GET /containers/${name}/logs?stdout=1`, (log) => log.stdout?.includes(word) === true);

async function running(player: Player, name: string): Promise<void> {
  await player.start(name, `trap 'echo asked' TERM; ${TALK}; sleep 600 & while :; do wait; done`);
  await said(player, name, 'out');
}

const STATES: Readonly<Record<string, typeof running>> = {
  created: (player, name) => player.create(name, 'exec sleep 600'),
  running,
  paused: async (player, name) => {
    await running(player, name);
    await player.ok(`POST /containers/${name}/pause`);
  },
  ending: async (player, name) => {
    await running(player, name);
    player.call(`POST /containers/${name}/stop?t=20`).catch(() => undefined);
    await said(player, name, 'asked');
  },
  stopped: async (player, name) => {
    await player.start(name, `[ -e /new ] && exec sleep 600; ${TALK}; exit 3`);
    await player.ok(`POST /containers/${name}/wait`);
  },
};

/** These leave the state as it is, so one container meets them all. */
async function look(player: Player, name: string): Promise<void> {
  const at = `/containers/${name}`;
  await player.see(`GET ${at}/json?size=1`);
  await player.see('GET /containers/json?all=1&size=1');
  await player.see(`GET ${at}/top`, { pick: ({ Titles }) => Titles });
  await player.see(`GET ${at}/logs?stdout=1&stderr=1`);
  await player.see(`POST ${at}/attach?logs=1&stdout=1&stderr=1`);
  await player.see(`GET ${at}/changes`);
  await player.see(`GET ${at}/export`, {
    pick: (lines) =>
      Object.fromEntries(
        lines.filter((one: string) => !one.includes(' bin/')).map((one: string) => [one.split(' ')[3], one]),
      ),
  });
  await player.see(`GET ${at}/stats?stream=0&one-shot=1`, {
    pick: (stats) => Object.fromEntries(Object.keys(stats).map((key) => [key, true])),
  });
  await player.see(`POST ${at}/resize?h=10&w=10`);
  await player.see(`PUT ${at}/archive?path=/tmp`, { send: tarOfFiles({ put: 'x' }) });
  await player.see(`HEAD ${at}/archive?path=/tmp/put`);
  await player.vary(`GET ${at}/archive`, ['path=/tmp', 'path=/etc/hostname']);
  await player.see(`POST ${at}/exec`, { send: { Cmd: ['true'] } });
  await player.see(`POST ${at}/update`, { send: { CpuShares: 100 } });
  const { body } = await player.see(`POST /commit?container=${name}`);
  await player.call(`DELETE /images/${body.Id}`);
  await player.see('POST /networks/none/disconnect', { send: { Container: name } });
  await player.see('POST /networks/bridge/connect', { send: { Container: name } });
  await player.vary(`POST ${at}/rename`, [`name=${name}`, 'name=', 'name=a b', 'name=other']);
  await player.see('GET /containers/other/json', { pick: stateOf });
}

function stateOf({ State }: Json): unknown {
  return `${State.Status} ${State.ExitCode}`;
}

const VERBS = ['start', 'stop?t=0', 'restart?t=0', 'kill', 'kill?signal=WINCH', 'pause', 'unpause'];

async function change(player: Player, name: string, enter: typeof running): Promise<void> {
  const at = `/containers/${name}`;
  for (const line of [...VERBS.map((verb) => `POST ${at}/${verb}`), `DELETE ${at}`, `DELETE ${at}?force=1`]) {
    await enter(player, name);
    await player.see(line);
    const { body } = await player.see(`GET ${at}/json`, { as: `after ${line}`, pick: stateOf });
    if (body.State?.Running === false) {
      await player.see(`POST ${at}/wait`, { as: `wait after ${line}` });
    }
    await player.call(`DELETE ${at}?force=1`);
  }
}

export const STATE_SCENARIOS: Scenarios = {
  ...Object.fromEntries(
    Object.entries(STATES).map(([name, enter]) => [
      `a container that is ${name}`,
      async (player: Player) => {
        await enter(player, name);
        await look(player, name);
        await player.clear();
        await change(player, name, enter);
      },
    ]),
  ),
  'a container that is missing': async (player) => {
    await look(player, 'missing');
    await change(player, 'missing', async () => undefined);
  },
  'a container that is restarting': async (player) => {
    const at = '/containers/again';
    await player.start('again', 'echo -n x; exit 3', { HostConfig: { RestartPolicy: { Name: 'always' } } });
    // The pause after the seventh run lasts six seconds.
    await said(player, 'again', 'xxxxxxx');
    await player.until(
      `GET ${at}/json`,
      ({ State }) => State.Restarting && State.FinishedAt > State.StartedAt,
    );
    await player.see(`POST ${at}/exec`, { send: { Cmd: ['true'] } });
    for (const line of [
      `GET ${at}/top`,
      `POST ${at}/pause`,
      `POST ${at}/attach?stdout=1`,
      `DELETE ${at}`,
      `POST ${at}/kill`,
    ]) {
      await player.see(line);
    }
    await player.see(`GET ${at}/json`, { pick: stateOf });
  },
  'a container that ends during the call': async (player) => {
    const at = '/containers/brief';
    for (const line of [
      `GET ${at}/archive?path=/etc/passwd`,
      `GET ${at}/export`,
      `GET ${at}/changes`,
      'POST /commit?container=brief&repo=brief',
      `POST ${at}/update`,
      `POST ${at}/restart?t=0`,
    ]) {
      for (const seconds of [0, 0.01, 0.03]) {
        await player.start('brief', `sleep ${seconds}`);
        const send = line.endsWith('update') ? { RestartPolicy: { Name: 'no' } } : undefined;
        await player.see(line, { send, pick: (body) => typeof body });
        await player.ok(`DELETE ${at}?force=1`);
        await player.call('DELETE /images/brief');
      }
    }
  },
};
