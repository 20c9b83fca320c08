// POST /auth: the daemon checks the credentials of `docker login`, because it is the one to use them.
import type { FastifyInstance } from 'fastify';
import { SkeinError } from '../../../shared/errors.ts';
import { readRegistryAuth } from '../../../worker/image/registry_auth.ts';
import { callContext } from '../request.ts';
import type { ImageBackend } from './images.ts';

export function authRoutes(app: FastifyInstance, { images }: Pick<ImageBackend, 'images'>): void {
  app.post('/auth', async (request, reply) => {
    const sent = typeof request.body === 'object' && request.body !== null ? request.body : {};
    const credentials = readRegistryAuth(sent);
    if (credentials === undefined) {
      throw new SkeinError('invalid', 'no-credentials', 'a login takes a username and a password');
    }
    const identityToken = await images.login(credentials, callContext(reply).signal);
    return { Status: 'Login Succeeded', IdentityToken: identityToken };
  });
}
