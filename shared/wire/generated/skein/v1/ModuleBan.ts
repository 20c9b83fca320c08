// Original file: proto/mirror_steps.proto


export interface ModuleBan {
  'module'?: (string);
  'file'?: (string);
}

export interface ModuleBan__Output {
  'module': (string);
  'file': (string);
}
