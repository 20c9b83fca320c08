// Original file: proto/stacks.proto


export interface RemoveStackRequest {
  'name'?: (string);
  'author'?: (string);
  'isUnderWay'?: (boolean);
}

export interface RemoveStackRequest__Output {
  'name': (string);
  'author': (string);
  'isUnderWay': (boolean);
}
