import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { ERROR_CODE_HEADER } from '../../../shared/api/error_code.ts';
import { followNode } from './follow_node.ts';

it.for([
  [
    { [ERROR_CODE_HEADER]: 'outside-stacks' },
    { kind: 'denied', code: 'outside-stacks', message: 'not yours' },
  ],
  [{}, { message: expect.stringContaining('upgrade them') }],
] as const)(
  "a role's refusal keeps its words, and an earlier release is named: %j",
  async ([headers, error]) => {
    const server = createServer((_request, answer) =>
      answer.writeHead(403, headers).end('{"message":"not yours"}'),
    );
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const channel = connect((server.address() as AddressInfo).port, '127.0.0.1');
    const followed = { signal: new AbortController().signal, tell: () => undefined };
    await expect(followNode(channel, '/', {}, followed)).rejects.toMatchObject(error);
  },
);
