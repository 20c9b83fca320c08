// Original file: proto/buildkit/buildkit.proto


export interface Bytes {
  'data'?: (Buffer | Uint8Array | string);
}

export interface Bytes__Output {
  'data': (Buffer);
}
