// Calls about images that no registry has: the leader's catalog, and the relay of every manager.
import type { ImageCatalogService, ImageRelayService } from '../../protocol/images.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { channelMessage } from '../calls/channels.ts';
import { emptyResponse } from '../calls/empty.ts';
import {
  fetchImageRequest,
  findImageRequest,
  imageClaims,
  imageLocation,
  imageVerdicts,
  keptImages,
  loneImages,
  wantedImage,
} from '../calls/images.ts';
import { streamMethods, unaryMethods } from './build.ts';

/** The leader answers from memory, but a call may wait for an election. */
const TIMEOUT_MS = 20_000;

const ofNodes = unaryMethods('ImageCatalog', ['worker', 'manager'], TIMEOUT_MS);
const ofManagers = unaryMethods('ImageCatalog', ['manager', 'local'], TIMEOUT_MS);

export const imageCatalogMethods: MethodTable<ImageCatalogService> = {
  report: ofNodes.unary('Report', keptImages, emptyResponse),
  review: ofNodes.read('Review', keptImages, imageVerdicts),
  locate: ofNodes.read('Locate', wantedImage, imageLocation),
  find: ofManagers.read('Find', findImageRequest, imageClaims),
  listLone: ofManagers.readWithoutRequest('ListLone', loneImages),
};

export const imageRelayMethods: MethodTable<ImageRelayService> = {
  fetch: streamMethods('ImageRelay', ['worker', 'manager']).serverStream(
    'Fetch',
    fetchImageRequest,
    channelMessage,
  ),
};
