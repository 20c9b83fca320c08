// GET /system/df: what this node's images, containers and volumes take on the disk.
import type { FastifyInstance } from 'fastify';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Builder } from '../../../worker/build/builder.ts';
import type { ContainerView } from '../../../worker/plain_container/api.ts';
import type { ImageStore } from '../../../worker/image/api.ts';
import type { DiskUsage } from '../../../worker/image/store/sizes.ts';
import type { LocalVolumes } from '../../../worker/volume/local_volumes.ts';
import { containerSize, type ImageUsageSource } from '../containers/container_size.ts';
import type { ContainerSource } from '../containers/find_container.ts';
import { writeContainerSummary } from '../containers/json/container_summary.ts';
import { isOlderApi } from '../version.ts';
import { writeCacheUsage, writeImageUsage, writeVolumeUsage } from './json/disk_usage.ts';
import { shownImage } from '../images/json/shown_image.ts';
import { Query } from '../request.ts';
import { writeUsageSums } from './json/usage_sums.ts';

const TYPES = ['container', 'image', 'volume', 'build-cache'] as const;

export interface DiskUsageBackend extends ContainerSource, ImageUsageSource {
  readonly builder: Builder;
  readonly images: ImageStore;
  readonly volumes: LocalVolumes;
}

export function diskUsageRoutes(app: FastifyInstance, backend: DiskUsageBackend): void {
  const { images, volumes, containers, taskContainers } = backend;

  app.get('/system/df', async (request) => {
    const wanted = readTypes(new Query(request));
    const views = [...containers.list().map((container) => container.view()), ...taskContainers.list()];
    const needsImages = wanted.has('image') || wanted.has('container') || wanted.has('build-cache');
    const usage = needsImages
      ? await backend.imageUsage()
      : { totalBytes: 0, images: new Map(), steps: new Map() };
    const imageIds = views.map(({ record }) => record.imageId);
    const lists = {
      LayersSize: 0,
      Images: null,
      Containers: null,
      Volumes: null,
      BuildCache: null,
      ...(wanted.has('image') &&
        writeImageUsage(
          images.list().filter(({ id }) => !usage.steps.has(id)),
          usage,
          imageIds,
        )),
      ...(wanted.has('container') && { Containers: await containerUsage(views, usage) }),
      ...(wanted.has('volume') && { Volumes: await volumeUsage() }),
      ...(wanted.has('build-cache') && {
        BuildCache: (await backend.builder.usage(usage.steps)).map(writeCacheUsage),
      }),
    };
    if (isOlderApi(request, '1.52')) {
      return lists;
    }
    const isVerbose = new Query(request).boolean('verbose');
    return { ...(isOlderApi(request, '1.53') && !isVerbose && lists), ...writeUsageSums(lists, isVerbose) };
  });

  async function containerUsage(views: readonly ContainerView[], usage: DiskUsage): Promise<unknown[]> {
    const written: unknown[] = [];
    for (const view of views) {
      const image = images.find(view.record.imageId);
      written.push({
        ...writeContainerSummary(view, image?.config, systemClock.now()),
        Image: shownImage(view.record.config.spec.image, image),
        ...(await containerSize(backend, view, usage)),
        // skein's own field. Docker counts logs nowhere.
        SizeLog: await (view.taskId === undefined
          ? containers.logBytes(view.record)
          : taskContainers.logBytes(view.taskId)),
      });
    }
    return written;
  }

  async function volumeUsage(): Promise<unknown[]> {
    const written: unknown[] = [];
    for (const volume of await volumes.list()) {
      const users = volumes.holdersOf(volume.name).length;
      written.push(writeVolumeUsage(volume, users, await volumes.sizeOf(volume)));
    }
    return written;
  }
}

/** Without `type` all. */
function readTypes(query: Query): ReadonlySet<(typeof TYPES)[number]> {
  const asked = query.strings('type').map((text) => {
    const type = TYPES.find((one) => one === text);
    if (type === undefined) {
      throw new SkeinError('invalid', 'bad-type', `unknown object type: ${text}: use ${TYPES.join(', ')}`);
    }
    return type;
  });
  return new Set(asked.length === 0 ? TYPES : asked);
}
