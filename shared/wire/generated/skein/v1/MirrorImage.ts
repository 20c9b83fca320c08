// Original file: proto/mirror_steps.proto


export interface MirrorImage {
  'name'?: (string);
  'pinnedId'?: (string);
  'likeness'?: (string);
  'architecture'?: (string);
  'registryAuth'?: (string);
}

export interface MirrorImage__Output {
  'name': (string);
  'pinnedId': (string);
  'likeness': (string);
  'architecture': (string);
  'registryAuth': (string);
}
