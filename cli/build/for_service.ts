// `--build PATH` of `service create` and `service update`: from a folder to a running service in one command.
import type { Service } from '../client/types.ts';
import type { Context } from '../context.ts';
import { UsageError } from '../errors.ts';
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

/** @returns the name that the image got: `--image`, or else the one that the service runs */
export async function rebuildForService(
  context: Context,
  source: string,
  service: Service,
  { image, quiet }: { readonly image: string | undefined; readonly quiet: boolean },
): Promise<string> {
  const { Image } = service.Spec.TaskTemplate.ContainerSpec;
  // The build would take the name from a registry's image, for every later service too.
  if (image === undefined && Image.includes('@')) {
    throw new UsageError(`${service.Spec.Name} runs an image by its digest: name the new image with --image`);
  }
  await buildForService(context, source, image ?? Image, { name: undefined, quiet });
  return image ?? Image;
}
