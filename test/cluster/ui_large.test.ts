// What the web page costs with 100 nodes and 5,000 tasks. The store, the overview, `skein ui` and Chromium are real. The nodes are
// only entries of the store.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { readAssets } from '../../cli/ui/assets.ts';
import { Overview } from '../../manager/watch/overview/overview.ts';
import type { Store } from '../../manager/store/api.ts';
import { systemClock } from '../../shared/clock.ts';
import { memoryStore } from '../support/memory_store.ts';
import { node, service, serviceSpec, task } from '../support/objects.ts';
import { useBrowser, watchPageWork } from './support/browser.ts';
import { always, eventually } from './support/eventually.ts';
import { projectRoot } from './support/lab.ts';
import { measured } from './support/measures.ts';

const NODES = 100;
const SERVICES = 50;
const CHANGES = 10;
const SIZE_LIMIT_BYTES = 150_000;
const RUNNING = { ...task({ id: '' }).status, state: 'running' } as const;

const browser = useBrowser();

async function largeStore(): Promise<Store> {
  const store = memoryStore();
  const nodeIds = Array.from({ length: NODES }, (_, at) => `node${at}`);
  await store.update((tx) => nodeIds.map((id) => tx.create('node', node({ id }))));
  for (let count = 0; count < SERVICES; count += 1) {
    const id = `app${count}`;
    await store.update((tx) => {
      tx.create(
        'service',
        service({ id, spec: serviceSpec({ name: id, mode: { kind: 'replicated', replicas: NODES } }) }),
      );
      for (const [at, nodeId] of nodeIds.entries()) {
        tx.create(
          'task',
          task({ id: `${id}${nodeId}`, serviceId: id, slot: at + 1, nodeId, status: RUNNING }),
        );
      }
    });
  }
  return store;
}

/** Serves the overview, the user's role and no findings, and leaves other calls open. It counts lines, and requests besides those for findings. */
async function serveOverview(store: Store) {
  const overview = new Overview({
    store,
    clock: systemClock,
    hasLeader: () => true,
    readBarrier: async () => undefined,
  });
  let traffic = 0;
  const server = createServer(async (request, response) => {
    if (request.url === '/skein/findings') {
      response.end(JSON.stringify({ Scope: 'cluster', ExaminedNodes: NODES, Findings: [] }));
      return;
    }
    traffic += 1;
    const closing = new AbortController();
    response.once('close', () => closing.abort());
    if (request.url === '/skein/access/self') {
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify({ Name: '', Role: 'admin', Stacks: ['*'] }));
    } else if (request.url === '/skein/overview') {
      for await (const { json } of overview.watch({ peer: { kind: 'local' }, signal: closing.signal })) {
        traffic += 1;
        response.write(`${json}\n`);
      }
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { host: `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`, traffic: () => traffic };
}

test('the page with its terminal is small', async () => {
  const assets = await readAssets(pathToFileURL(`${projectRoot}dist/ui/`));
  const size = [...assets.values()].reduce((sum, { gzipped }) => sum + gzipped.length, 0);
  process.stderr.write(`measured: all files of the page, compressed: ${size} bytes\n`);
  expect(size).toBeLessThan(SIZE_LIMIT_BYTES);
});

test('a large map is drawn, follows changes, and asks only for findings while idle', async () => {
  const store = await largeStore();
  const daemon = await serveOverview(store);
  const page = await browser.newPage();
  const drawn = async (boxes: number) => {
    await eventually(`${boxes} boxes`, 30_000, () =>
      page.evaluate<boolean>(`document.getElementsByClassName('box').length === ${boxes}`),
    );
    await page.evaluate('new Promise((done) => requestAnimationFrame(() => setTimeout(done)))');
  };
  const work = await watchPageWork(page);
  await page.goto(await browser.serve(daemon.host));
  await eventually('the first boxes', 30_000, () =>
    page.evaluate<boolean>("document.querySelector('.box') !== null"),
  );
  const first = await work();
  measured('first picture of 5,000 tasks', await page.evaluate('performance.now()'));
  measured('its processor time in the page', first);

  await drawn(NODES * SERVICES);
  const whole = await work();
  for (let count = 1; count <= CHANGES; count += 1) {
    await store.update((tx) => tx.remove('task', `app0node${count}`));
    await drawn(NODES * SERVICES - count);
  }
  const each = ((await work()) - whole) / CHANGES;
  measured('processor time of one change', each);

  const before = daemon.traffic();
  await always('no request and no line', 1_000, () => daemon.traffic() === before);
});
