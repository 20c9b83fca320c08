// Scenario: the query parameters of a swarm of one node.
import { each, IMAGE, type Json, type Player, type Scenarios } from './player.ts';
import { filtered, REGISTRY } from './queries.ts';

const count = (list: Json) => list.length;

async function update(player: Player, path: string, queries: readonly string[] = ['']): Promise<void> {
  for (const query of queries) {
    const { Spec, Version } = await player.ok(`GET ${path}`);
    const as = `update of ${path.split('/')[1]} ${query}`;
    await player.see(`POST ${path}/update?version=x&${query}`, { as: `bad ${as}`, send: Spec });
    await player.see(`POST ${path}/update?version=${Version.Index}&${query}`, { as, send: Spec });
    await player.see(`POST ${path}/update?version=1&${query}`, { as: `late ${as}`, send: Spec });
  }
}

async function services(player: Player): Promise<void> {
  await player.ok(`POST /images/${IMAGE}/tag?repo=${REGISTRY}/box`);
  await player.ok(`POST /images/${REGISTRY}/box/push?tag=latest`);
  const ContainerSpec = {
    Image: `${REGISTRY}/box:latest`,
    Args: ['sh', '-c', 'echo 1; echo 2; exec sleep 600'],
    StopSignal: 'KILL',
  };
  await player.ok('POST /services/create', {
    Name: 'web',
    Labels: { a: '1' },
    TaskTemplate: { ContainerSpec },
    Mode: { Replicated: { Replicas: 1 } },
  });
  await player.until('GET /tasks', ([task]) => task?.Status.State === 'running');
  await player.vary('GET /services/web', ['', 'insertDefaults=true']);
  await player.see('GET /services?status=true', { pick: ([one]) => one.ServiceStatus });
  await player.vary('GET /services', filtered('name=w label=a=2 mode=global mode=replicated id=- other=1'), {
    pick: count,
  });
  await player.vary(
    'GET /tasks',
    filtered(
      'service=web service=missing name=web desired-state=running desired-state=x node=missing label=a other=1',
    ),
    { pick: count },
  );
  const [{ ID }] = (await player.see('GET /tasks')).body;
  await player.see(`GET /containers/${ID}/json`, { as: "a container by its task's id" });
  for (const path of ['services/web', `tasks/${ID}`]) {
    for (const query of [
      '',
      'stdout=1&stderr=1&follow=0&since=1',
      'stdout=1&tail=1&details=1&timestamps=1',
    ]) {
      await player.see(`GET /${path}/logs?${query}`, { as: `logs of ${path.split('/')[0]} ${query}` });
    }
  }
  await update(player, '/services/web', ['rollback=x', 'registryAuthFrom=x', 'registryAuthFrom=spec']);
  await player.see('DELETE /services/web');
}

export const SWARM_SCENARIOS: Scenarios = {
  'queries of a swarm': async (player) => {
    const node = await player.ok('POST /swarm/init', { ListenAddr: '0.0.0.0:2377', AdvertiseAddr: 'eth0' });
    await services(player);
    for (const kind of ['secrets', 'configs']) {
      for (const send of [
        { Name: 'one', Data: 'eA==', Labels: { a: '1' } },
        { Name: 'one', Data: 'eA==' },
        { Name: 'a b', Data: 'eA==' },
        { Name: 'empty' },
      ]) {
        await player.see(`POST /${kind}/create`, { send });
      }
      await player.see(`GET /${kind}/one`);
      await player.vary(`GET /${kind}`, filtered('name=o names=o names=one label=a other=1'), {
        pick: count,
      });
      await update(player, `/${kind}/one`);
      await player.see(`DELETE /${kind}/one`);
    }
    await player.vary(
      'GET /nodes',
      filtered('role=manager role=worker role=x membership=accepted node.label=a other=1'),
      { pick: each('ID') },
    );
    await update(player, `/nodes/${node}`);
    await player.see(`DELETE /nodes/${node}?force=1`, { as: 'removal of the manager' });
    await player.see('GET /swarm', { pick: ({ Spec }) => Spec });
    await update(player, '/swarm', [
      'rotateWorkerToken=true&rotateManagerToken=true&rotateManagerUnlockKey=false',
    ]);
    await player.vary('POST /swarm/leave', ['', 'force=1']);
  },
};
