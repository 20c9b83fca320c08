// Sends the samples of this folder to an engine, and reads what comes back.
import { fieldOf } from '../../../../shared/json_fields.ts';
import { IMAGE, type Json, type Player, type Scenarios } from '../player.ts';
import { BRIDGE, CONTAINERS } from './containers.ts';
import type { Ids, Kind } from './kind.ts';
import { CONFIGS, NETWORKS, nodes, SECRETS, SETTINGS, SWARM, VOLUMES } from './objects.ts';
import { services } from './services.ts';

export function kinds(ids: Ids) {
  return {
    containers: CONTAINERS,
    services: services(ids),
    networks: NETWORKS,
    volumes: VOLUMES,
    secrets: SECRETS,
    configs: CONFIGS,
    nodes: nodes(ids),
    swarm: SWARM,
  };
}

/** Makes the objects that the samples refer to. */
export async function prepare(player: Player, node: string): Promise<Ids> {
  const data = { Name: 'other', Data: btoa('text') };
  await player.ok('POST /networks/create', BRIDGE);
  await player.ok('POST /networks/create', SETTINGS);
  await player.ok('POST /containers/create?name=other', { Image: IMAGE, Cmd: ['true'] });
  return {
    node,
    secret: (await player.ok('POST /secrets/create', data)).ID,
    config: (await player.ok('POST /configs/create', data)).ID,
    overlay: (await player.ok('POST /networks/create', { Name: 'back', Driver: 'overlay' })).Id,
  };
}

export interface Outcome {
  readonly status: number;
  /** Has the refusal or the warnings. */
  readonly answer: string;
  /** In the form of the request. Absent after a refusal. */
  readonly shown?: Json;
}

/** What it creates is removed again. */
export async function send(player: Player, { path, isUpdated, asBody }: Kind, body: Json): Promise<Outcome> {
  const object = isUpdated ? path : `${path}/sent`;
  const line = isUpdated
    ? `POST ${path}/update?version=${(await player.ok(`GET ${path}`)).Version.Index}`
    : `POST ${path}/create?name=sent`;
  const { status, bytes } = await player.call(line, body);
  if (status >= 400) {
    return { status, answer: String(bytes) };
  }
  const shown = asBody(await player.ok(`GET ${object}${path === '/containers' ? '/json' : ''}`));
  if (!isUpdated) {
    await player.ok(`DELETE ${object}`);
  }
  return { status, answer: String(bytes), shown };
}

/** Only the fields that were sent. Lists keep their length. */
export function partOf(shown: Json, sent: Json): Json {
  if (typeof shown !== 'object' || shown === null || typeof sent !== 'object') {
    return shown;
  }
  return Array.isArray(shown)
    ? shown.map((one, at) => partOf(one, sent[at]))
    : Object.fromEntries(Object.keys(sent).map((name) => [name, partOf(fieldOf(shown, name), sent[name])]));
}

export const SENT_SCENARIOS: Scenarios = {
  'every field that a client may send': async (player) => {
    const node = await player.ok('POST /swarm/init', { ListenAddr: '0.0.0.0:2377', AdvertiseAddr: 'eth0' });
    for (const [name, kind] of Object.entries(kinds(await prepare(player, node)))) {
      for (const [at, body] of kind.taken.entries()) {
        const { status, shown } = await send(player, kind, body);
        player.note(`sent ${name} ${at} status`, status);
        player.note(`sent ${name} ${at} shown`, partOf(shown, body));
      }
    }
    await player.ok('POST /swarm/leave?force=1');
  },
};
