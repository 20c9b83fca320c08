// Original file: proto/data.proto


export interface DataHome {
  'name'?: (string);
  'nodeId'?: (string);
  'hostname'?: (string);
  'plugin'?: (string);
  '_plugin'?: "plugin";
}

export interface DataHome__Output {
  'name': (string);
  'nodeId': (string);
  'hostname': (string);
  'plugin'?: (string);
  '_plugin'?: "plugin";
}
