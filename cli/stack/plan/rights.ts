// Asks the cluster whether the client's role allows a whole plan. So one refusal names all that is missing, before anything
// is built or shipped.
import { isCertificateSecret } from '../../../shared/api/https_labels.ts';
import { ApiError, type Client } from '../../client/client.ts';
import { CliError } from '../../errors.ts';
import type { ClusterState } from '../model.ts';
import { changesNothing, type Plan } from './plan.ts';
import { idsIn, requestOf } from './request.ts';

const FORBIDDEN = 403;

/** Other errors are left to the trial of each service. An earlier daemon has neither this call nor roles. */
export async function checkRights(api: Client, plan: Plan, cluster: ClusterState): Promise<void> {
  if (changesNothing(plan)) {
    return;
  }
  // The name stands for an object that has no id yet.
  const ids = new Map([
    ...plan.payloads.map(({ kind, name }) => [`${kind} ${name}`, name] as const),
    ...idsIn(cluster),
  ]);
  const payloads = (wanted: string) =>
    plan.payloads
      .filter(({ kind }) => kind === wanted)
      .map(({ name, labels, data }) => ({
        Name: name,
        Labels: labels,
        Data: isCertificateSecret(labels) ? data.toString('base64') : undefined,
      }));
  const body = {
    Services: plan.steps.filter(({ action }) => action !== 'keep').map((step) => requestOf(step, ids)),
    RemovedServices: [...plan.removedFirst, ...plan.removedLast].map(({ ID }) => ID),
    Networks: plan.networks,
    Secrets: payloads('secret'),
    Configs: payloads('config'),
  };
  await refuseMissingRights(api, body);
}

/** @param body what the command is about to make and remove */
export async function refuseMissingRights(api: Client, body: object): Promise<void> {
  await api.post('/skein/dry-run/rights', { body }).catch((error: unknown) => {
    if (!(error instanceof ApiError)) {
      throw error;
    }
    if (error.status === FORBIDDEN) {
      const text = error.message.replace('Error response from daemon: ', '');
      throw new CliError(`${text}\nNothing was changed.`, { cause: error });
    }
  });
}
