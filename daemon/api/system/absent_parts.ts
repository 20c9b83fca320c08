// What clients ask of a builder and of plugins although skein has neither. `docker system prune` and Portainer fail without an
// answer. All other calls for builds and plugins are refused by name.
import type { FastifyInstance } from 'fastify';

export function absentPartRoutes(app: FastifyInstance): void {
  app.get('/plugins', () => []);
}
