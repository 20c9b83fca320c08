// `skein service create --build PATH IMAGE`: from a folder to a running service in one command.
import type { Context } from '../context.ts';
import { buildImage } from './build_image.ts';

/** @returns the name of the service: that of the image, unless one is given */
export async function buildForService(
  context: Context,
  source: string,
  image: string,
  { name, quiet }: { readonly name: string | undefined; readonly quiet: boolean },
): Promise<{ readonly name: string }> {
  // A node that is no manager says so now, not after minutes of building.
  await context.api.get('/swarm');
  // Scripts read the id of the service from standard output.
  await buildImage({ ...context, stdout: context.stderr }, source, { tag: [image], quiet });
  return { name: name ?? image.replace(/^.*\//, '').replace(/:.*/, '').replaceAll('.', '-') };
}
