// Judges the images that no registry has: each should be on two nodes. Pure.
import { loneImageText } from '../api/lone_images.ts';
import type { LoneImage } from '../protocol/images.ts';
import type { Finding } from './finding.ts';

/** One finding for each service, about its newest such image. A copy that is on its way is no finding. */
export function checkLoneImages(images: readonly LoneImage[]): readonly Finding[] {
  const hindered = images.filter(({ obstacle }) => obstacle !== '');
  const byService = new Map(hindered.toReversed().map((image) => [image.service, image]));
  return Array.from(byService.values(), ({ name, service, hostname, obstacle, remedy }) => ({
    kind: 'image-lone',
    severity: 'warning',
    check: 'images',
    aspect: 'copies',
    node: remedy?.isForHolder ? hostname : '',
    subject: { kind: 'service', name: service },
    problem: `The ${loneImageText({ Image: name, Service: service, Node: hostname, Obstacle: obstacle })}`,
    command: remedy?.command ?? 'skein node ls',
    ...(remedy !== undefined && { isAdvice: true }),
  }));
}
