// The findings about sites, services, jobs, stacks and images.
import { RELEASE_LABEL, RELEASE_STATE_LABEL } from '../../shared/api/stack_history.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import { CANARY_LABEL } from '../../shared/model/rollout.ts';
import { commandsIn } from '../loops/data_scene.ts';
import { Loops, policy } from '../loops/harness.ts';
import { config, network, taskSpec } from '../support/objects.ts';
import { JOB } from '../support/rollouts.ts';
import type { Rows } from './row.ts';
import type { WatchedScene } from './scene.ts';

const ONE = { mode: { kind: 'replicated', replicas: 1 } } as const;
const PORT = { name: '', protocol: 'tcp', target: 80, published: 8080, mode: 'host' } as const;
const restarting = (condition: 'on-failure' | 'none') =>
  taskSpec({ restart: { condition, delayMs: 0, maxAttempts: 0 } });
const EACH_MINUTE = { mode: JOB, task: restarting('none'), labels: { 'skein.schedule': '@every 1m' } };

/** The scene has no allocator, so the replica gets its address here. */
async function createSite(scene: WatchedScene, name: string): Promise<void> {
  await scene.createUnchecked(name, { ...ONE, labels: { 'skein.domain': 'shop.test:80' } });
  await scene.store.update((tx) => {
    tx.create('network', network({ id: `net-${name}` }));
    const networks = [{ networkId: `net-${name}`, addresses: ['10.1.0.2/24'], aliases: [] }];
    for (const task of scene.running(name)) {
      tx.update('task', { ...task, networks });
    }
  });
}

function startAs(scene: WatchedScene, state: 'running' | 'failed' | 'complete'): void {
  scene.behaviour = { ...scene.behaviour, start: () => state };
}

export const SERVICE_ROWS: Rows = {
  'site-down': {
    async provoke(scene) {
      await scene.create('web', {
        ...ONE,
        task: restarting('on-failure'),
        endpoint: { mode: 'vip', ports: [PORT] },
      });
      await scene.endAll('web', 'complete');
    },
    title: 'critical: port 8080 is down',
    command: 'skein service update --force web',
  },
  'site-errors': {
    async provoke(scene) {
      await createSite(scene, 'web');
      scene.facts.set('n2', () => ({ siteAnswers: [{ service: 'web', answers: 10, errors: 9 }] }));
    },
    title: 'critical: shop.test answers with errors',
    command: 'skein service logs --tail 20 web',
    mend: (scene) => scene.facts.clear(),
  },
  'domain-fault': {
    async provoke(scene) {
      await createSite(scene, 'web');
      await createSite(scene, 'web2');
    },
    title: 'warning: domain shop.test has trouble with HTTPS',
    command: 'skein service update --domain-rm shop.test web2',
  },
  'service-fault': {
    async provoke(scene) {
      startAs(scene, 'failed');
      await scene.create('web', ONE);
    },
    title: 'warning: service web has a fault',
    command: 'skein service logs --tail 20 web',
    async mend(scene) {
      startAs(scene, 'running');
      await scene.change('web', { task: Loops.version(2) });
    },
  },
  'update-failed': {
    async provoke(scene) {
      await scene.create('web', { ...ONE, update: policy({ order: 'start-first' }) });
      scene.behaviour = {
        ...scene.behaviour,
        start: ({ spec }) => (spec.forceUpdate ? 'failed' : 'running'),
      };
      await scene.change('web', { task: Loops.version(2) });
    },
    title: 'warning: service web has a failed update',
    command: 'skein service rollback web',
  },
  'canary-waits': {
    async provoke(scene) {
      const mode = { kind: 'replicated', replicas: 2 } as const;
      await scene.create('web', { mode, labels: { [CANARY_LABEL]: '1' } });
      await scene.change('web', { task: Loops.version(2) });
    },
    title: 'warning: service web waits at a canary',
    command: 'skein service ps --no-trunc web',
    mend: (scene, { Problem }) => scene.type(...commandsIn(Problem).slice(0, 1)),
  },
  'job-fails': {
    async provoke(scene) {
      startAs(scene, 'failed');
      await scene.create('report', EACH_MINUTE);
    },
    title: 'warning: service report has failed runs',
    command: 'skein service logs --tail 20 report',
    mend: (scene) => startAs(scene, 'complete'),
  },
  'job-hangs': {
    async provoke(scene) {
      await scene.create('report', EACH_MINUTE);
      await scene.pass();
      await scene.pass();
      // Only this run hangs.
      startAs(scene, 'complete');
    },
    title: 'warning: service report has a run that hangs',
    command: 'skein service update --detach --force report',
  },
  'traefik-drops': {
    provoke: (scene) => scene.create('web', { labels: { 'traefik.http.routers.web.rule': 'Host(`a`)' } }),
    title: 'note: service web drops requests in updates',
    command: 'skein service update --label-add traefik.swarm.lbswarm=true web',
  },
  'deploy-failed': {
    provoke(scene) {
      const record = config({ id: 'release' });
      const labels = { [STACK_LABEL]: 'shop', [RELEASE_LABEL]: '1', [RELEASE_STATE_LABEL]: 'failed' };
      return scene.store.update((tx) => tx.create('config', { ...record, spec: { ...record.spec, labels } }));
    },
    title: 'warning: stack shop has a failed deploy',
    command: 'skein stack logs shop',
    mend: (scene, { Problem }) => scene.type(...commandsIn(Problem)),
  },
  'memory-short': {
    provoke(scene) {
      const reservations = { nanoCpus: 0, memoryBytes: 3 * 2 ** 30, generic: [] };
      const mode = { kind: 'replicated', replicas: 3 } as const;
      return scene.createUnchecked('web', {
        mode,
        task: taskSpec({ resources: { limits: { nanoCpus: 0, memoryBytes: 0, pids: 0 }, reservations } }),
      });
    },
    title: 'warning: the cluster is short of memory',
    command: 'skein service update --reserve-memory LESS web',
    isQuiet: true,
  },
  'images-missing': {
    async provoke(scene) {
      await scene.create('web', ONE);
      await scene.setNode('n2', { availability: 'drain' });
      scene.facts.set('n2', () => ({ missingImages: [0] }));
    },
    title: 'warning: node n2 lacks images',
    command: /^skein pull \S+$/,
    mend: (scene) => scene.facts.clear(),
    isQuiet: true,
  },
  'image-lone': {
    provoke(scene) {
      scene.loneImages = [{ name: 'web:1', service: 'web', hostname: 'n1', obstacle: 'no node has room' }];
    },
    title: 'warning: service web has its image on one node only',
    command: 'skein node ls',
    mend(scene) {
      scene.loneImages = [];
    },
  },
};
