// The schema of all cluster protocols but raft's own messages.
import type { ProtoGrpcType as Access } from './generated/access.ts';
import type { ProtoGrpcType as Alerts } from './generated/alerts.ts';
import type { ProtoGrpcType as Backup } from './generated/backup.ts';
import type { ProtoGrpcType as Ca } from './generated/ca.ts';
import type { ProtoGrpcType as Channels } from './generated/channels.ts';
import type { ProtoGrpcType as Control } from './generated/control.ts';
import type { ProtoGrpcType as Dispatcher } from './generated/dispatcher.ts';
import type { ProtoGrpcType as Empty } from './generated/empty.ts';
import type { ProtoGrpcType as Figures } from './generated/figures.ts';
import type { ProtoGrpcType as Findings } from './generated/findings.ts';
import type { ProtoGrpcType as History } from './generated/history.ts';
import type { ProtoGrpcType as Images } from './generated/images.ts';
import type { ProtoGrpcType as Logs } from './generated/logs.ts';
import type { ProtoGrpcType as Objects } from './generated/objects.ts';
import type { ProtoGrpcType as Overview } from './generated/overview.ts';
import type { ProtoGrpcType as RaftMembership } from './generated/raft_membership.ts';
import type { ProtoGrpcType as Specs } from './generated/specs.ts';
import type { ProtoGrpcType as Store } from './generated/store.ts';
import { openSchema } from './schema.ts';

type Package<Types extends { readonly skein: { readonly v1: object } }> = Types['skein']['v1'];

interface Types {
  readonly skein: {
    readonly v1: Package<Access> &
      Package<Alerts> &
      Package<Backup> &
      Package<Ca> &
      Package<Channels> &
      Package<Control> &
      Package<Dispatcher> &
      Package<Empty> &
      Package<Figures> &
      Package<Findings> &
      Package<History> &
      Package<Images> &
      Package<Logs> &
      Package<Objects> &
      Package<Overview> &
      Package<RaftMembership> &
      Package<Specs> &
      Package<Store>;
  };
}

export const messages = openSchema<Types>();
