// Keeps a task that joins the network of another service on the nodes where that one serves.
import { providerOf } from '../../shared/container/network_provider.ts';
import { providerNodes } from '../start_order/providers.ts';
import type { DataSources } from './data_placement.ts';
import { type Filter, onNodes } from './filters.ts';
import type { Demand } from './group.ts';

/** One filter or none. A forecast has none, because the same deploy may still start or move the provider. */
export function providerFilters(
  { view, storeNow }: Pick<DataSources, 'view' | 'storeNow'>,
  { spec }: Demand,
): readonly Filter[] {
  const provider = providerOf(spec.container.labels);
  if (provider === undefined || storeNow === undefined) {
    return [];
  }
  const nodes = providerNodes(view, provider);
  return [
    {
      name: 'provider',
      applies: () => true,
      admits: (_demand, { node }) => nodes.has(node.id),
      explain: onNodes(`the network of ${provider.name} is missing`),
    },
  ];
}
