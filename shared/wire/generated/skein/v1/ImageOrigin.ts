// Original file: proto/images.proto

export const ImageOrigin = {
  IMAGE_ORIGIN_UNSPECIFIED: 'IMAGE_ORIGIN_UNSPECIFIED',
  IMAGE_ORIGIN_MADE: 'IMAGE_ORIGIN_MADE',
  IMAGE_ORIGIN_PULLED: 'IMAGE_ORIGIN_PULLED',
  IMAGE_ORIGIN_COPIED: 'IMAGE_ORIGIN_COPIED',
} as const;

export type ImageOrigin =
  | 'IMAGE_ORIGIN_UNSPECIFIED'
  | 0
  | 'IMAGE_ORIGIN_MADE'
  | 1
  | 'IMAGE_ORIGIN_PULLED'
  | 2
  | 'IMAGE_ORIGIN_COPIED'
  | 3

export type ImageOrigin__Output = typeof ImageOrigin[keyof typeof ImageOrigin]
