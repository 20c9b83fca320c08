// Original file: proto/buildkit/buildkit.proto

import type { File as _buildkit_File, File__Output as _buildkit_File__Output } from '../buildkit/File.ts';

export interface FileAnswer {
  'file'?: (_buildkit_File | null);
}

export interface FileAnswer__Output {
  'file': (_buildkit_File__Output | null);
}
