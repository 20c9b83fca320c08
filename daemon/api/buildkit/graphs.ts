// BuildKit's graphs of operations (LLB). skein solves none, but knows the two forms that buildx uses around a Dockerfile.
import { codecOf, type Received, type Sent } from '../../../shared/wire/buildkit.ts';
import type { RemoteSource } from '../../../worker/build/api.ts';
import { isUrl } from '../../../worker/dockerfile/copy.ts';
import { notImplemented } from '../errors.ts';
import { digestOf } from './status_feed.ts';

export const IMAGE_SCHEME = 'docker-image://';

/** A bake takes this from one target, and hands it to those that build on it. */
export function graphOf(imageId: string): Sent<'Graph'> {
  const { serialize } = codecOf('Operation');
  const source = serialize({ source: { address: IMAGE_SCHEME + imageId } });
  const digest = digestOf(source);
  return { operations: [source, serialize({ inputs: [{ name: digest }] })], notes: { [digest]: {} } };
}

export function imageIn(graph: Received<'Graph'> | undefined): string {
  const [first, ...others] = graph?.operations ?? [];
  const source = first && codecOf('Operation').deserialize(first).source?.address;
  if (others.length !== 1 || source?.startsWith(IMAGE_SCHEME) !== true) {
    throw noGraphs();
  }
  return source.slice(IMAGE_SCHEME.length);
}

/** By these buildx looks for a policy in a remote context, and reads `-f` at an address. Its only file action unpacks. */
export function remoteIn(graph: Received<'Graph'> | null): RemoteSource {
  const operations = (graph?.operations ?? [])
    .slice(0, -1)
    .map((bytes) => codecOf('Operation').deserialize(bytes));
  const [first, second, ...more] = operations;
  const { address = '', options = {} } = first?.source ?? {};
  const repository = options['git.fullurl'];
  if (repository !== undefined && second === undefined) {
    return { kind: 'repository', address: repository + address.replace(/^[^#]*/, '') };
  }
  if (!isUrl(address) || second?.fileActions === null || more.length > 0) {
    throw noGraphs();
  }
  return { kind: second === undefined ? 'file' : 'archive', address };
}

export function noGraphs() {
  return notImplemented('LLB graphs, which a bake file at an address needs: download the file first');
}
