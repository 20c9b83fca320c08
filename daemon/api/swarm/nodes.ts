// /nodes
import type { FastifyInstance } from 'fastify';
import type { ClusterBackend } from '../backend.ts';
import { readNodeSpec, writeNode } from './json/node.ts';
import { body, callContext, parameter, Query } from '../request.ts';
import { allNodes } from './paged_lists.ts';

export function nodeRoutes(app: FastifyInstance, backend: ClusterBackend): void {
  app.get('/nodes', async (request, reply) => {
    const filters = new Query(request).filters();
    const texts = await allNodes(backend.node.control(), filters, callContext(reply), (node) =>
      JSON.stringify(writeNode(node)),
    );
    return reply.type('application/json').send(`[${texts.join(',')}]`);
  });

  app.get('/nodes/:id', async (request, reply) =>
    writeNode(await backend.node.control().getNode({ ref: parameter(request, 'id') }, callContext(reply))),
  );

  app.post('/nodes/:id/update', async (request, reply) => {
    const version = new Query(request).version();
    const spec = readNodeSpec(body(request, 'NodeSpec'));
    await backend.node
      .control()
      .updateNode({ ref: parameter(request, 'id'), version, spec }, callContext(reply));
    return reply.code(200).send();
  });

  app.delete('/nodes/:id', async (request, reply) => {
    const force = new Query(request).boolean('force');
    await backend.node.control().removeNode({ ref: parameter(request, 'id'), force }, callContext(reply));
    return reply.code(200).send();
  });
}
