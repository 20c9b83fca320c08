// Asks a manager for the domains.
import { type DomainList, NO_DOMAINS } from '../../shared/api/domain_list.ts';
import { ApiError, type Client } from '../client/client.ts';

/** A release before 1.1.0 has no such call, and no domains. */
export async function fetchDomains(
  api: Client,
  call: { readonly signal?: AbortSignal } = {},
): Promise<DomainList> {
  try {
    return await api.get<DomainList>('/skein/domains', call);
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) {
      return NO_DOMAINS;
    }
    throw error;
  }
}
