// Names that one container alone uses for others (`--link`): views in which the others have them as aliases. Pure, with a
// memory, because indexes of names are kept by view.
import type { NetworkView, ViewEndpoint } from '../../../shared/model/networks/view.ts';
import type { ContainerLink } from '../api.ts';

/** @param linksNow the list is replaced when the container joins a network */
export function linkedViews(
  linksNow: () => readonly ContainerLink[] | undefined,
): (view: NetworkView) => NetworkView {
  let links = linksNow();
  let made = new WeakMap<NetworkView, NetworkView>();
  const withLinks = (endpoint: ViewEndpoint): ViewEndpoint => {
    const own = (links ?? []).filter(
      ({ container }) => endpoint.taskName === container || endpoint.taskId.startsWith(container),
    );
    return own.length === 0
      ? endpoint
      : { ...endpoint, aliases: [...endpoint.aliases, ...own.map(({ alias }) => alias)] };
  };
  return (view) => {
    if (links !== linksNow()) {
      links = linksNow();
      made = new WeakMap();
    }
    const held = made.get(view);
    if (held !== undefined || links === undefined || links.length === 0) {
      return held ?? view;
    }
    const services = view.services.map((service) => ({
      ...service,
      endpoints: service.endpoints.map(withLinks),
    }));
    const linked = { ...view, services };
    made.set(view, linked);
    return linked;
  };
}
