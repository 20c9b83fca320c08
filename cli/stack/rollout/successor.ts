// Creates the successor of a service that a deploy had to remove. The plan can try it only beside the old one, so the leader
// may still refuse it. The old service then returns.
import { ApiError, type Client } from '../../client/client.ts';
import type { ServiceSpec } from '../../client/types.ts';
import { CliError } from '../../errors.ts';
import { isJob } from '../model.ts';

export async function createSuccessor(
  api: Pick<Client, 'post'>,
  call: { readonly body: ServiceSpec; readonly headers?: Readonly<Record<string, string>> },
  removed: ServiceSpec,
): Promise<void> {
  try {
    await api.post('/services/create', call);
  } catch (error) {
    if (!(error instanceof ApiError)) {
      throw error;
    }
    const isBack = await bringBack(api, removed);
    const outcome = isBack ? 'The service has its earlier spec again' : 'The earlier service is removed';
    throw new CliError(`${error.message}\n${outcome}`, { cause: error });
  }
}

/** A job stays away, because it would run again. */
async function bringBack(api: Pick<Client, 'post'>, body: ServiceSpec): Promise<boolean> {
  if (isJob(body)) {
    return false;
  }
  return api.post('/services/create', { body }).then(
    () => true,
    () => false,
  );
}
