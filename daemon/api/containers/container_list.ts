// Calls for many containers: the list, and the removal of all that do not run.
import type { FastifyInstance } from 'fastify';
import { systemClock } from '../../../shared/clock.ts';
import { type ContainerView, isUp } from '../../../worker/plain_container/api.ts';
import { pruneEvent } from '../../../worker/events/prune_event.ts';
import type { ImageStore } from '../../../worker/image/api.ts';
import type { UserNetworks } from '../../../worker/user_network/user_networks.ts';
import { isOlderApi } from '../version.ts';
import { containerSize, type ImageUsageSource } from './container_size.ts';
import { containerFilter, pruneFilter } from './container_filter.ts';
import { type ContainerSource, findContainer } from './find_container.ts';
import { shownImage } from '../images/json/shown_image.ts';
import { writeContainerSummary } from './json/container_summary.ts';
import { Query } from '../request.ts';
import type { EventBackend } from '../system/events.ts';
import type { LogSearchBackend } from '../logs/routes.ts';

export interface ContainerListBackend extends ContainerSource, EventBackend, ImageUsageSource {
  readonly images: ImageStore;
  readonly userNetworks: UserNetworks;
}

export function containerListRoutes(
  app: FastifyInstance,
  backend: ContainerListBackend & Pick<LogSearchBackend, 'keepsLogs'>,
): void {
  const { containers, taskContainers, images } = backend;
  const imageOf = ({ record }: ContainerView) => images.find(record.imageId);
  const subnetsOf = (networkId: string) => backend.userNetworks.get(networkId)?.subnets ?? [];
  const context = {
    imageOf: (view: ContainerView) => imageOf(view)?.config,
    imageId: (reference: string) => images.find(reference)?.id,
    find: (reference: string) => findContainer(backend, reference).view(),
    now: () => systemClock.now(),
  };

  app.get('/containers/json', async (request) => {
    const query = new Query(request);
    const filters = query.filters();
    const passes = containerFilter(filters, context);
    const limit = Number(query.string('limit') || '0');
    const all = query.boolean('all') || limit > 0 || Object.hasOwn(filters, 'status');
    const views = [...containers.list().map((container) => container.view()), ...taskContainers.list()]
      .sort((one, other) => other.record.createdAt - one.record.createdAt)
      .filter((view) => (all || isUp(view.status) || view.status === 'restarting') && passes(view));
    const usage = query.boolean('size') ? await backend.imageUsage() : undefined;
    const hasHealth = !isOlderApi(request, '1.52');
    const shown: unknown[] = [];
    const now = systemClock.now();
    // Most containers share their image and its name with others.
    const known = new Map<string, { readonly image: ReturnType<typeof imageOf>; readonly name: string }>();
    const describeImage = (view: ContainerView) => {
      const asked = view.record.config.spec.image;
      const key = `${view.record.imageId} ${asked}`;
      let described = known.get(key);
      if (described === undefined) {
        const image = imageOf(view);
        described = { image, name: shownImage(asked, image) };
        known.set(key, described);
      }
      return described;
    };
    for (const view of limit > 0 ? views.slice(0, limit) : views) {
      const { image, name } = describeImage(view);
      const size = usage === undefined ? undefined : await containerSize(backend, view, usage);
      const { status = 'none', failingStreak = 0 } = view.health ?? {};
      const health = hasHealth && { Health: { Status: status, FailingStreak: failingStreak } };
      shown.push(
        Object.assign(
          writeContainerSummary(view, image?.config, now, subnetsOf),
          { Image: name },
          size,
          health,
        ),
      );
    }
    return shown;
  });

  app.post('/containers/prune', async (request) => {
    const passes = pruneFilter(new Query(request).filters(), context);
    const removed: string[] = [];
    let bytes = 0;
    for (const container of containers.list()) {
      const view = container.view();
      if ((view.status === 'exited' || view.status === 'created') && passes(view)) {
        const written = await containers.writtenBytes(container);
        await container.remove({ force: false, volumes: false });
        removed.push(container.id);
        bytes += written;
      }
    }
    for (const view of backend.taskContainers.list()) {
      if (view.taskId !== undefined && view.status === 'exited' && passes(view)) {
        // The log is all that an ended task has.
        bytes += backend.keepsLogs() ? 0 : await backend.taskContainers.logBytes(view.taskId);
        await backend.taskContainers.remove(view.taskId, view.record);
        removed.push(view.record.id);
      }
    }
    backend.events.emit(pruneEvent('container', bytes));
    return { ContainersDeleted: removed, SpaceReclaimed: bytes };
  });
}
