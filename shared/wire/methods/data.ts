// The one question about the cluster's data that every node may ask the leader.
import type { DataCatalogService } from '../../protocol/data.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { dataHomes, dataNames } from '../calls/data.ts';
import { unaryMethods } from './build.ts';

/** The leader answers from memory. */
const TIMEOUT_MS = 5_000;

export const dataCatalogMethods: MethodTable<DataCatalogService> = {
  locateData: unaryMethods('DataCatalog', ['worker', 'manager'], TIMEOUT_MS).read(
    'LocateData',
    dataNames,
    dataHomes,
  ),
};
