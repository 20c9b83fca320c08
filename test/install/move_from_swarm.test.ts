// Runs the blocks of docs/move-from-swarm.md on two Debian servers with a real Docker Swarm. Only the long run has it.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SERVER_LIMIT_MS, Servers } from '../../bench/support/servers.ts';
import { run } from '../cluster/support/command.ts';
import { projectRoot } from '../cluster/support/lab.ts';
import { BUILD_LIMIT_MS } from './packages.ts';
import { namedPackage } from './shared_packages.ts';

const DOCKERD = process.env['SKEIN_BENCH_DOCKER'] ?? '/var/cache/skein-test/dockerd-trixie';
const DOCKER = '/var/cache/skein-test/trixie/docker';
const PATIENT = { timeout: 120_000, interval: 1_000 };

/** No constraint says where db's data is. Its last write comes when it is stopped. dockerd's virtual addresses would need IPVS. */
const STACK = `
version: "3.8"
services:
  db:
    image: busybox
    command: [sh, -c, "trap 'echo stop >>/data/log; exit' TERM; echo start >>/data/log; httpd -h /data; sleep 9999 & wait"]
    volumes: ["data:/data"]
    secrets: [key]
    deploy: { endpoint_mode: dnsrr }
  web:
    image: busybox
    command: [httpd, -f, -h, /www]
    stop_grace_period: 1s
    networks: [default, edge]
    configs: [{ source: page, target: /www/page }]
    ports: [{ target: 80, published: 8080, mode: host }]
    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.labels.zone == far east] } }
volumes: { data: {} }
networks: { edge: { external: true } }
secrets: { key: { external: true } }
configs: { page: { file: ./page } }
`;

const START_DOCKER = `
apt-get install -y runc procps
tar -C / --keep-directory-symlink -xf dockerd.tar
install docker /usr/bin
groupadd --system docker
systemctl daemon-reload
systemctl enable --now docker.socket docker.service
docker import --change 'ENV PATH=/bin' web.tar busybox`;

/** db starts on h2, while h1 has an old copy of its volume. */
const DEPLOY = String.raw`
docker run --rm --network none -v shop_data:/data busybox sh -c 'echo stale >/data/log'
docker node update --availability pause --label-add 'zone=far east' h1
docker network create -d overlay --attachable edge
printf '\0\377key\n\n' | docker secret create key -
printf spare | docker secret create --label team=a unused -
printf 'no newline' | docker config create appconf -
printf welcome >page
docker stack deploy --resolve-image never -c shop.yml shop
docker service create -d --name lone --no-resolve-image --endpoint-mode dnsrr --network edge --stop-grace-period 1s \
  --config appconf --secret key --constraint node.hostname==h1 busybox sleep 9999`;

const [MOVE = '', WAY_BACK = ''] = readFileSync(`${projectRoot}docs/move-from-swarm.md`, 'utf8').split(
  '## The way back',
);

describe.runIf(process.env['SKEIN_LONG_TESTS'] === '1')(
  'the move from Swarm',
  { timeout: SERVER_LIMIT_MS },
  () => {
    let folder = '';
    let servers: Servers;
    /** The docker command asks the daemon that has Docker's socket. */
    const inside = (host: number, service: string, script: string) =>
      servers.sh(host, 'docker exec "$(docker ps -q -f "name=$1")" sh -ec "$2"', service, script);
    const whole = (command: string) =>
      expect
        .poll(() => servers.sh(1, `${command} service ls --format '{{.Name}} {{.Replicas}}'`), PATIENT)
        .toBe('lone 1/1\nshop_db 1/1\nshop_web 1/1');
    const observe = () =>
      Promise.all([
        inside(
          2,
          'shop_db',
          "cd /data; stat -c '%n %u:%g %a %h %Y' . rows same link; md5sum rows /run/secrets/key",
        ),
        inside(1, 'lone', 'md5sum /appconf /run/secrets/key'),
        servers.sh(
          1,
          "docker image inspect -f '{{.Id}}' busybox; docker secret inspect -f '{{.Spec.Labels}}' unused",
        ),
        servers.sh(2, 'curl -fsS http://10.0.0.1:8080/page'),
      ]);

    async function follow(text: string): Promise<void> {
      // Neighbouring blocks for the manager share a shell.
      const blocks: { where: string; script: string }[] = [];
      for (const [, where = '', script = ''] of text.matchAll(/^```bash\n(.*?)\n(.*?)^```/gms)) {
        const before =
          where === '# on one manager' && blocks.at(-1)?.where === where ? blocks.pop() : undefined;
        blocks.push({ where, script: (before?.script ?? '') + script });
      }
      for (const { where, script } of blocks) {
        if (where === '# on your own machine') {
          const line = script.replace('skein cluster up', servers.clusterUp().join(' '));
          await run('nsenter', servers.asUser('sh', '-ec', line), { timeoutMs: SERVER_LIMIT_MS });
          continue;
        }
        expect(where).toMatch(/^# on (one manager|every host)$/);
        // The worker goes first, so that a working manager sees it stop.
        for (const host of where === '# on every host' ? [2, 1] : [1]) {
          await servers.sh(host, `set -o pipefail; exec >&2\n${script}`);
        }
      }
    }

    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), 'skt-move-'));
      servers = new Servers(projectRoot, folder, 2);
      const file = await namedPackage(folder);
      await run(`${projectRoot}deploy/docker-tools.sh`, [], { timeoutMs: BUILD_LIMIT_MS });
      await run(`${projectRoot}deploy/dockerd.sh`, ['--always'], { timeoutMs: BUILD_LIMIT_MS });
      await run('tar', [
        '-C',
        DOCKERD,
        '-cf',
        join(folder, 'dockerd.tar'),
        'usr/bin',
        'usr/sbin',
        'usr/lib/systemd',
      ]);
      await run(`${projectRoot}deploy/web-image.sh`, [join(folder, 'web.tar')]);
      writeFileSync(join(folder, 'shop.yml'), STACK);
      await servers.start();
      for (const host of [1, 2]) {
        await servers.put(
          host,
          file,
          DOCKER,
          ...['dockerd.tar', 'web.tar', 'shop.yml'].map((name) => join(folder, name)),
        );
        await servers.sh(host, START_DOCKER);
      }
      await servers.sh(1, 'docker swarm init --advertise-addr 10.0.0.1 --default-addr-pool 10.20.0.0/16');
      await servers.sh(
        2,
        'docker swarm join --token "$1" 10.0.0.1',
        await servers.sh(1, 'docker swarm join-token -q worker'),
      );
    }, BUILD_LIMIT_MS + SERVER_LIMIT_MS);
    afterAll(async () => {
      await servers.stop();
      rmSync(folder, { recursive: true, force: true });
    });

    it('begins with a Swarm that runs a stack and a lone service', async () => {
      await servers.sh(1, DEPLOY);
      await expect.poll(() => inside(2, 'shop_db', 'cat /data/log'), PATIENT).toBe('start');
      await servers.sh(1, 'docker node update --availability active h1');
      await whole('docker');
    });

    it('keeps data up to the last write, images, secrets, configs, networks and labels', async () => {
      await inside(
        2,
        'shop_db',
        'cd /data; head -c 99999 /dev/urandom >rows; ln rows same; ln -s rows link; chown 70:71 . rows; chmod 750 . rows',
      );
      const before = await observe();
      await follow(MOVE);
      await whole('skein');
      await expect.poll(observe, PATIENT).toEqual(before);
      expect(await inside(1, 'shop_web', 'wget -qO- http://db/log')).toBe('start\nstop\nstart');
      expect(await inside(1, 'lone', 'wget -qO- http://shop_web/page')).toBe('welcome');
      expect(await servers.sh(1, 'skein volume ls --cluster')).toMatch(/^shop_data +h2 +home/m);
    });

    it('has a way back', async () => {
      await follow(WAY_BACK);
      await expect
        .poll(() => servers.sh(1, "docker node ls --format '{{.Status}}'"), PATIENT)
        .toBe('Ready\nReady');
      await servers.sh(
        1,
        `docker service update -d --constraint-add node.hostname==h2 shop_db
      for node in h1 h2; do docker node update --availability active $node; done`,
      );
      await expect
        .poll(() => inside(2, 'shop_db', 'head -n 3 /data/log'), PATIENT)
        .toBe('start\nstop\nstart');
      await whole('docker');
    });
  },
);
