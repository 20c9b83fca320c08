// Original file: proto/mirror_steps.proto


export interface ConvertedVolume {
  'name'?: (string);
  'labels'?: ({[key: string]: string});
}

export interface ConvertedVolume__Output {
  'name': (string);
  'labels': ({[key: string]: string});
}
