// Chooses the image for this node's platform. Platforms have the names that Go and Docker use: `os/architecture[/variant]`.
import { arch } from 'node:os';
import type { Platform } from './api.ts';
import type { Descriptor } from './documents.ts';
import { wrongPlatform } from './errors.ts';

const GO_NAMES: Readonly<Record<string, string>> = {
  x64: 'amd64',
  ia32: '386',
  arm64: 'arm64',
  ppc64: 'ppc64le',
};

/** Other names of architectures, which people type and old images have (containerd, "platforms"). */
const ALIASES: Readonly<Record<string, readonly [architecture: string, variant?: string]>> = {
  x86_64: ['amd64'],
  'x86-64': ['amd64'],
  i386: ['386'],
  i686: ['386'],
  aarch64: ['arm64'],
  armhf: ['arm', 'v7'],
  armel: ['arm', 'v6'],
};
const USUAL_VARIANT: Readonly<Record<string, string>> = { arm: 'v7', arm64: 'v8', amd64: 'v1' };

/** This node's platform. */
export function localPlatform(): Platform {
  const architecture = GO_NAMES[arch()] ?? arch();
  // Node was built for a variant of arm that this processor supports.
  const level = architecture === 'arm' ? Reflect.get(process.config.variables, 'arm_version') : undefined;
  return { os: 'linux', architecture, ...(level !== undefined && { variant: `v${String(level)}` }) };
}

export function platformName({ os, architecture, variant }: Platform): string {
  return [os, architecture, ...(variant === undefined || variant === '' ? [] : [variant])].join('/');
}

/** `linux/arm/v7`, `linux/arm64`, or an architecture alone. */
export function parsePlatform(text: string): Platform {
  const parts = text.toLowerCase().split('/');
  const [os, architecture = '', variant] = parts.length === 1 ? ['linux', ...parts] : parts;
  return { os: os ?? '', architecture, ...(variant !== undefined && { variant }) };
}

interface Normal {
  readonly os: string;
  readonly architecture: string;
  /** 7 for `v7`. 0 if the architecture has no variants. */
  readonly level: number;
}

function normal({ os, architecture, variant = '' }: Platform): Normal {
  const [name, implied = ''] = ALIASES[architecture] ?? [architecture];
  const known = variant || implied || USUAL_VARIANT[name] || '';
  return { os, architecture: name, level: Number(/\d+/.exec(known)?.[0] ?? 0) };
}

/**
 * How well an image fits a platform. Undefined if it does not run there. Processors run programs for earlier variants, and the
 * highest variant is the best. A 64-bit processor runs 32-bit programs if there is nothing better.
 */
function fitness(image: Platform, wanted: Platform): number | undefined {
  const [have, want] = [normal(image), normal(wanted)];
  if (have.os !== want.os) {
    return undefined;
  }
  if (have.architecture === want.architecture) {
    return have.level <= want.level ? 100 + have.level : undefined;
  }
  const runsToo =
    (want.architecture === 'arm64' && have.architecture === 'arm') ||
    (want.architecture === 'amd64' && have.architecture === '386');
  return runsToo ? have.level : undefined;
}

function wantedPlatform(wanted: string): Platform {
  return wanted === '' ? localPlatform() : parsePlatform(wanted);
}

/** The first of the entries whose platform fits best. */
export function bestFit(images: readonly Descriptor[], wanted: string): Descriptor | undefined {
  const want = wantedPlatform(wanted);
  let best: { readonly item: Descriptor; readonly fitness: number } | undefined;
  for (const item of images) {
    const fits = item.platform === undefined ? undefined : fitness(item.platform, want);
    if (fits !== undefined && (best === undefined || fits > best.fitness)) {
      best = { item, fitness: fits };
    }
  }
  return best?.item;
}

/** @param wanted a platform that the user named, or empty for that of this node. @throws SkeinError `wrong-platform` */
export function choosePlatform(index: readonly Descriptor[], wanted: string, reference: string): Descriptor {
  const images = index.filter((item) => !isAttestation(item));
  // An index with only one image may leave out its platform.
  const found =
    bestFit(images, wanted) ??
    (images.length === 1 && images[0]?.platform === undefined ? images[0] : undefined);
  if (found === undefined) {
    const have = images.map(({ platform }) => (platform === undefined ? 'unknown' : platformName(platform)));
    throw wrongPlatform(reference, have.join(', ') || 'none', platformName(wantedPlatform(wanted)));
  }
  return found;
}

/** Whether this is no image but an attestation. BuildKit adds those to an index, with an unknown platform. */
export function isAttestation({ platform, annotations }: Descriptor): boolean {
  return (
    annotations['vnd.docker.reference.type'] !== undefined ||
    (platform?.os === 'unknown' && platform.architecture === 'unknown')
  );
}

/** Whether this node can run the image, by its label. */
export function isLocal(image: Platform): boolean {
  const local = localPlatform();
  return (
    fitness(
      { ...image, os: image.os || local.os, architecture: image.architecture || local.architecture },
      local,
    ) !== undefined
  );
}

/** @param wanted a platform, a system or an architecture, as people type them */
export function isFor(image: Platform, wanted: string): boolean {
  const [have, want] = [normal(image), normal(parsePlatform(wanted))];
  return wanted === image.os || (have.os === want.os && have.architecture === want.architecture);
}

/** The label of a new image. @param wanted empty or a system alone: this node's. @throws SkeinError `wrong-platform` */
export function newPlatform(wanted: string): Platform {
  const platform = wantedPlatform(wanted === 'linux' ? '' : wanted);
  checkSystem(platform, 'the new image');
  return { ...platform, architecture: normal(platform).architecture };
}

/** Docker's warning about an image that may not run here. */
export function platformWarnings(image: Platform): readonly string[] {
  return isLocal(image)
    ? []
    : [
        `The requested image's platform (${platformName(image)}) does not match the detected host platform (${platformName(localPlatform())}) and no specific platform was requested`,
      ];
}

/** @throws SkeinError `wrong-platform` for another operating system. Another processor is allowed, as the label may be wrong. */
export function checkSystem(image: Platform, reference: string): void {
  if (image.os !== '' && image.os !== localPlatform().os) {
    throw wrongPlatform(reference, platformName(image), platformName(localPlatform()));
  }
}
