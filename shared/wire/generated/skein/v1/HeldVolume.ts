// Original file: proto/objects.proto


export interface HeldVolume {
  'name'?: (string);
  'origin'?: (string);
}

export interface HeldVolume__Output {
  'name': (string);
  'origin': (string);
}
