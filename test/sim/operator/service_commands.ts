// What the operator types to change services. Of these commands, only `--constraint-add` may give up data.
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { localContext } from '../machine/agent_process.ts';
import { type Application, constraintsOf, dataOf, servicesOf, specOf, stackOf } from './applications.ts';
import type { StackCommands } from './stack_commands.ts';
import type { Ending, Terminal } from './terminal.ts';

/** `skein` submits a rollout, and `docker` sends the specs itself. */
export type Client = 'skein' | 'docker';

/** So long a second stack stays. Its task reaches the node of the first meanwhile. */
const MISTAKE_MS = 4_000;
const MAX_REMOVALS = 10;

export class ServiceCommands {
  private readonly terminal: Terminal;
  private readonly stacks: StackCommands;
  private version = 0;

  constructor(terminal: Terminal, stacks: StackCommands) {
    this.terminal = terminal;
    this.stacks = stacks;
  }

  /** @param constraints those of the file; absent: the same as before */
  async deploy(client: Client, application: Application, constraints?: readonly string[]): Promise<void> {
    const service = await this.find(application);
    const spec = this.nextSpec(application, service, { ...(constraints && { constraints }) });
    const text = `stack deploy: ${spec.name} [${spec.task.placement?.constraints.join()}]`;
    if (client === 'skein') {
      await this.stacks.rollOut(text, spec, service);
    } else {
      await (service === undefined ? this.create(text, spec) : this.update(text, service, spec));
    }
  }

  /** A deploy with `--prune` removes the old service first. `docker` does not wait for its tasks. */
  async rename(client: Client, application: Application): Promise<void> {
    const service = await this.find(application);
    if (service === undefined) {
      return;
    }
    const spec = this.nextSpec(application, service, { service: `${application.name}${this.version}` });
    const text = `stack deploy --prune: ${spec.name}`;
    if (client === 'skein') {
      await this.stacks.rollOut(text, spec, service);
    } else if ((await this.removeService(service)) === 'done') {
      await this.create(text, spec);
    }
  }

  /** The same file under another stack's name, while the first stack still runs. The operator removes it after a while. */
  async deployTwice(client: Client, application: Application): Promise<void> {
    const first = await this.find(application);
    const stack = `stack${this.version}`;
    const spec = this.nextSpec(application, undefined, { stack, service: `${stack}_${application.name}` });
    const text = `stack deploy ${stack}`;
    await (client === 'skein' ? this.stacks.rollOut(text, spec, undefined) : this.create(text, spec));
    if (first === undefined) {
      return;
    }
    await this.terminal.sleep(MISTAKE_MS);
    await (client === 'skein' && this.stacks.remove(stack));
    // A command may be lost with its leader.
    for (let tries = 0; tries < MAX_REMOVALS; tries += 1) {
      const [second] = (await this.terminal.view()).byName('service', spec.name);
      if (second === undefined) {
        return;
      }
      await this.removeService(second);
    }
  }

  async scale(name: string, replicas: number): Promise<void> {
    const [service] = (await this.terminal.view()).byName('service', name);
    if (service !== undefined) {
      const spec: ServiceSpec = { ...service.spec, mode: { kind: 'replicated', replicas } };
      await this.update(`service scale ${name}=${replicas}`, service, spec);
    }
  }

  async rollBack(client: Client, application: Application): Promise<void> {
    const service = await this.find(application);
    const released = client === 'skein' ? service && this.stacks.previousSpec(service) : undefined;
    if (released !== undefined) {
      await this.stacks.rollOut(`stack rollback: ${released.name}`, released, service);
    } else if (service !== undefined) {
      await this.update(`service rollback ${service.spec.name}`, service, service.spec, {
        rollback: 'previous',
      });
    }
  }

  /** Data is given up when a task follows an added constraint. */
  async changeConstraints(name: string, added: readonly string[], removed: readonly string[]): Promise<void> {
    const [service] = (await this.terminal.view()).byName('service', name);
    if (service === undefined) {
      return;
    }
    for (const data of dataOf(service)) {
      this.terminal.ledger.of(data).typed = added;
    }
    const constraints = [...constraintsOf(service).filter((one) => !removed.includes(one)), ...added];
    const placement = { constraints, preferences: [], maxReplicas: 0, platforms: [] };
    const spec = { ...service.spec, task: { ...service.spec.task, placement } };
    await this.update(`service update ${name} +[${added.join()}] -[${removed.join()}]`, service, spec, {
      isTyped: true,
    });
  }

  /** Without `--volumes`. */
  async removeStack(client: Client, application: Application): Promise<void> {
    for (const service of servicesOf(await this.terminal.view(), application)) {
      await (client === 'skein' && this.stacks.remove(stackOf(service)));
      await this.removeService(service);
    }
  }

  async find(application: Application): Promise<Service | undefined> {
    return servicesOf(await this.terminal.view(), application)[0];
  }

  private nextSpec(
    application: Application,
    before: Service | undefined,
    changes: Partial<Parameters<typeof specOf>[1]>,
  ): ServiceSpec {
    this.version += 1;
    return specOf(application, {
      stack: before === undefined ? application.name : stackOf(before),
      service: before?.spec.name ?? application.name,
      version: this.version,
      constraints: constraintsOf(before),
      ...changes,
    });
  }

  private create(text: string, spec: ServiceSpec): Promise<Ending> {
    return this.terminal.type(text, ({ control }) => control.createService({ spec }, localContext()));
  }

  private update(
    text: string,
    { id: ref }: Service,
    spec: ServiceSpec,
    more: { readonly rollback?: 'previous'; readonly isTyped?: true } = {},
  ): Promise<Ending> {
    return this.terminal.type(text, ({ control, parts }) => {
      const version = parts.store.view.get('service', ref)?.meta.version ?? 0;
      return control.updateService({ ref, version, spec, rollback: 'none', ...more }, localContext());
    });
  }

  private removeService({ id: ref, spec }: Service): Promise<Ending> {
    return this.terminal.type(`service rm ${spec.name}`, ({ control }) =>
      control.removeService({ ref }, localContext()),
    );
  }
}
