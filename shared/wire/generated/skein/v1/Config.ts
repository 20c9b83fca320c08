// Original file: proto/objects.proto

import type { Meta as _skein_v1_Meta, Meta__Output as _skein_v1_Meta__Output } from '../../skein/v1/Meta.ts';
import type { ConfigSpec as _skein_v1_ConfigSpec, ConfigSpec__Output as _skein_v1_ConfigSpec__Output } from '../../skein/v1/ConfigSpec.ts';
import type { DataVersion as _skein_v1_DataVersion, DataVersion__Output as _skein_v1_DataVersion__Output } from '../../skein/v1/DataVersion.ts';

export interface Config {
  'id'?: (string);
  'meta'?: (_skein_v1_Meta | null);
  'spec'?: (_skein_v1_ConfigSpec | null);
  'versionOf'?: (_skein_v1_DataVersion | null);
  '_versionOf'?: "versionOf";
}

export interface Config__Output {
  'id': (string);
  'meta': (_skein_v1_Meta__Output | null);
  'spec': (_skein_v1_ConfigSpec__Output | null);
  'versionOf'?: (_skein_v1_DataVersion__Output | null);
  '_versionOf'?: "versionOf";
}
