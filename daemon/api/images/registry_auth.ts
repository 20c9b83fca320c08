// Reads the header X-Registry-Auth of a request.
import type { FastifyRequest } from 'fastify';
import type { RegistryAuth } from '../../../worker/image/api.ts';
import { parseRegistryAuth } from '../../../worker/image/registry_auth.ts';

/**
 * The header as it came, or undefined without one. It is checked now, because nodes must be able to read it later.
 */
export function registryAuthHeader(request: FastifyRequest): string | undefined {
  const header = request.headers['x-registry-auth'];
  if (typeof header !== 'string' || header === '') {
    return undefined;
  }
  parseRegistryAuth(header);
  return header;
}

export function registryAuth(request: FastifyRequest): RegistryAuth | undefined {
  const header = registryAuthHeader(request);
  return header === undefined ? undefined : parseRegistryAuth(header);
}
