import { expect, it } from 'vitest';
import { ApiError } from '../../client/client.ts';
import type { ServiceSpec } from '../../client/types.ts';
import { createSuccessor } from './successor.ts';

const specOf = (Image: string, Mode: object = { Replicated: {} }) =>
  ({ Name: 'db', Mode, TaskTemplate: { ContainerSpec: { Image } } }) as ServiceSpec;

it.each([
  [specOf('old'), ['new'], ['new', 'old'], 'has its earlier spec again'],
  [specOf('old'), ['new', 'old'], ['new', 'old'], 'is removed'],
  [specOf('old', { ReplicatedJob: {} }), ['new'], ['new'], 'is removed'],
])('a refused successor says what became of the service (%#)', async (removed, refused, sent, outcome) => {
  const images: string[] = [];
  const post = async (_: string, { body }: { body: ServiceSpec }) => {
    const { Image } = body.TaskTemplate.ContainerSpec;
    images.push(Image);
    if (refused.includes(Image)) {
      throw new ApiError(400, `no ${Image}`);
    }
  };
  await expect(createSuccessor({ post } as never, { body: specOf('new') }, removed)).rejects.toThrow(
    new RegExp(`no new\n.*${outcome}`),
  );
  expect(images).toEqual(sent);
});
