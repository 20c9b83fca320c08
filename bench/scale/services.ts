// The services that the bench puts on simulated workers.
import { IMAGE } from '../support/contender.ts';
import type { Engine } from '../support/engine.ts';

export const ON_WORKERS = {
  ContainerSpec: { Image: IMAGE },
  Placement: { Constraints: ['node.role==worker'] },
};

/** The service is a batch of its own, with the same name. */
export async function createService(engine: Engine, name: string, spec: object): Promise<void> {
  const usual = { Name: name, Labels: { batch: name }, TaskTemplate: ON_WORKERS };
  await engine.call('POST', '/services/create', { ...usual, ...spec });
}
