// The API of a manager with two stacks. The grant `ci` deploys `shop`, and `db` is another team's. No task runs.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { type Ran, skein } from '../../cli/test/fake_daemon.ts';
import { AS_HEADER } from '../../shared/api/access.ts';
import { POLICY_PREFIX, PRIVILEGES } from '../../shared/container/host_access.ts';
import { allowancesAmong } from '../../shared/model/access.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import { apiBed, SELF } from '../support/api/api_bed.ts';

export const ROOT = '';
/** No registry is asked for a name with a digest. */
export const IMAGE = `127.0.0.1:1/web@sha256:${'a'.repeat(64)}`;
export const DATA = Buffer.from('me:secret').toString('base64');

export interface Parts {
  readonly Labels?: object;
  readonly Container?: object;
  readonly Task?: object;
  readonly [field: string]: unknown;
}

export function inStack(stack: string, labels: object = {}): object {
  return { [STACK_LABEL]: stack, ...labels };
}

/** Its stack is the beginning of its name. */
export function serviceOf(Name: string, { Labels, Container, Task, ...rest }: Parts = {}): object {
  return {
    Name,
    Labels: inStack(Name.split('_')[0] ?? '', Labels),
    TaskTemplate: { ContainerSpec: { Image: IMAGE, ...Container }, ...Task },
    ...rest,
  };
}

export type RoleBed = Awaited<ReturnType<typeof roleBed>>;

export async function roleBed() {
  const bed = await apiBed();
  const directory = mkdtempSync(join(tmpdir(), 'skt-roles-'));
  const socket = join(directory, 'api.sock');
  await bed.app.listen({ path: socket });
  await bed.addGrant({ name: 'ci', role: 'deploy', stacks: ['shop'] });
  await bed.store.update((tx) => {
    const [cluster, self] = [tx.get('cluster', 'cluster'), tx.get('node', SELF)];
    const labels = Object.fromEntries(PRIVILEGES.map((name) => [POLICY_PREFIX + name, 'allow']));
    if (cluster !== undefined && self?.description !== undefined) {
      tx.update('cluster', { ...cluster, spec: { ...cluster.spec, labels } });
      tx.update('node', { ...self, description: { ...self.description, networks: ['192.168.7.0/24'] } });
    }
  });

  const ask = async (as: string, call: string, payload?: object) => {
    const [method, url] = call.split(' ') as ['GET', string];
    const headers = as === ROOT ? {} : { [AS_HEADER]: as };
    const { statusCode, body } = await bed.app.inject({ method, url, headers, ...(payload && { payload }) });
    const json = body === '' ? {} : JSON.parse(body);
    return { status: statusCode, message: String(json.message ?? ''), id: String(json.ID ?? json.Id), json };
  };
  const must = async (as: string, call: string, payload?: object) => {
    const answer = await ask(as, call, payload);
    expect(answer.status, answer.message).toBeLessThan(300);
    return answer;
  };
  const run = (...words: readonly string[]): Promise<Ran> => skein(words, { host: `unix://${socket}` });
  const untilDaemonKnows = () =>
    expect
      .poll(() => bed.backend.accessBook.allowances)
      .toEqual(allowancesAmong(bed.store.view.all('access')));

  await must(ROOT, 'POST /networks/create', { Name: 'ingress', Driver: 'overlay', Ingress: true });
  for (const [Name, stack] of [
    ['db_back', 'db'],
    ['db_front', 'db'],
    ['shop_back', 'shop'],
    ['shop_eu_users', 'shop_eu'],
  ] as const) {
    const Labels = inStack(stack);
    await must(ROOT, 'POST /networks/create', { Name, Labels, Driver: 'overlay' });
    await must(ROOT, 'POST /secrets/create', { Name, Labels, Data: DATA });
    await must(ROOT, 'POST /configs/create', { Name, Labels, Data: DATA });
  }
  const onBack = { Target: 'db_back', Aliases: ['store'] };
  await must(ROOT, 'POST /services/create', serviceOf('db_main', { Task: { Networks: [onBack] } }));
  const front = serviceOf('db_admin', {
    Labels: { 'skein.domain': 'db.example.com:80,*.apps.example.com:80', 'skein.container-name': 'adminer' },
    Task: { Networks: [{ Target: 'db_back' }, { Target: 'db_front' }] },
    EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 9000, PublishMode: 'host' }] },
  });
  await must(ROOT, 'POST /services/create', front);
  await must(ROOT, 'POST /services/create', serviceOf('shop_eu_web', { Labels: inStack('shop_eu') }));

  return {
    ...bed,
    directory,
    ask,
    must,
    run,
    idOf: (table: 'service' | 'network' | 'secret' | 'config', name: string) =>
      bed.store.view.byName(table, name)[0]?.id ?? '',
    /** The path at which the service is updated now. */
    updateOf: (name: string) =>
      `/services/${name}/update?version=${bed.store.view.byName('service', name)[0]?.meta.version}`,
    /** Runs the commands that a refusal advises. @returns the things that they name */
    async followAdvice(refusal: string): Promise<readonly string[]> {
      const things: string[] = [];
      for (const [, stack = '', thing = ''] of refusal.matchAll(/skein access allow (\S+) '?([^'\s]+)/g)) {
        expect(await run('access', 'allow', stack, thing)).toMatchObject({ code: 0 });
        things.push(thing);
      }
      await untilDaemonKnows();
      return things;
    },
    async disallowAll(): Promise<void> {
      for (const { stack, kind, value } of allowancesAmong(bed.store.view.all('access'))) {
        const thing = value === '' ? kind : `${kind}=${value}`;
        expect(await run('access', 'disallow', stack, thing)).toMatchObject({ code: 0 });
      }
      await untilDaemonKnows();
    },
    async close(): Promise<void> {
      bed.app.server.closeAllConnections();
      await bed.close();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
