// Parses registry credentials from Docker's clients: in X-Registry-Auth, in a service's spec, and in a login.
import { SkeinError } from '../../shared/errors.ts';
import { fieldOf } from '../../shared/json_fields.ts';
import type { RegistryAuth } from './api.ts';

/** Parses the header, which is base64url of JSON. @throws SkeinError `bad-registry-auth` */
export function parseRegistryAuth(header: string): RegistryAuth | undefined {
  return readRegistryAuth(parseHeader(header));
}

/** Undefined for an anonymous user, who has neither name nor token. */
export function readRegistryAuth(json: object): RegistryAuth | undefined {
  const field = (name: string): string => {
    const value = fieldOf(json, name);
    return typeof value === 'string' ? value : '';
  };
  const [username, identityToken, registryToken] = ['username', 'identitytoken', 'registrytoken'].map(field);
  if (!username && !identityToken && !registryToken) {
    return undefined;
  }
  return {
    username: username ?? '',
    password: field('password'),
    serverAddress: field('serveraddress'),
    ...(identityToken && { identityToken }),
    ...(registryToken && { registryToken }),
  };
}

function parseHeader(header: string): object {
  try {
    const parsed: unknown = JSON.parse(Buffer.from(header, 'base64url').toString('utf8'));
    if (parsed === null) {
      return {};
    }
    if (typeof parsed === 'object' && !Array.isArray(parsed)) {
      return parsed;
    }
  } catch {
    // The error below does not repeat the header, which may have a password.
  }
  throw new SkeinError(
    'invalid',
    'bad-registry-auth',
    'invalid X-Registry-Auth header: it takes base64 of a JSON object',
  );
}
