// Original file: proto/buildkit/buildkit.proto

import type { PacketType as _buildkit_PacketType, PacketType__Output as _buildkit_PacketType__Output } from '../buildkit/PacketType.ts';
import type { File as _buildkit_File, File__Output as _buildkit_File__Output } from '../buildkit/File.ts';

export interface Packet {
  'type'?: (_buildkit_PacketType);
  'file'?: (_buildkit_File | null);
  'id'?: (number);
  'data'?: (Buffer | Uint8Array | string);
}

export interface Packet__Output {
  'type': (_buildkit_PacketType__Output);
  'file': (_buildkit_File__Output | null);
  'id': (number);
  'data': (Buffer);
}
