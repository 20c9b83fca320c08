// Original file: proto/mirrors.proto


export interface PromoteMirrorRequest {
  'name'?: (string);
  'node'?: (string);
  'dryRun'?: (boolean);
}

export interface PromoteMirrorRequest__Output {
  'name': (string);
  'node': (string);
  'dryRun': (boolean);
}
