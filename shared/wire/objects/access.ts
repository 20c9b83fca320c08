// Codec of the stored grants and allowances.
import type { Role } from '../../api/access.ts';
import type { Access, Allowance, GrantSpec } from '../../model/access.ts';
import { enumCodec, integer, malformed, nonEmpty, required } from '../fields.ts';
import type { Access__Output } from '../generated/skein/v1/Access.ts';
import type { AccessRole__Output } from '../generated/skein/v1/AccessRole.ts';
import type { Allowance__Output } from '../generated/skein/v1/Allowance.ts';
import type { GrantSpec__Output } from '../generated/skein/v1/GrantSpec.ts';
import type { Encoded } from '../schema.ts';
import { decodeMeta, encodeMeta } from './meta.ts';

const roles = enumCodec<AccessRole__Output, Role>()({
  ACCESS_ROLE_UNSPECIFIED: undefined,
  ACCESS_ROLE_VIEW: 'view',
  ACCESS_ROLE_DEPLOY: 'deploy',
  ACCESS_ROLE_ADMIN: 'admin',
});

export function encodeAccess(record: Access): Encoded<Access__Output> {
  return {
    id: record.id,
    meta: encodeMeta(record.meta),
    grant: record.kind === 'grant' ? encodeGrantSpec(record.spec) : undefined,
    allowance: record.kind === 'allowance' ? record.allowance : undefined,
  };
}

export function decodeAccess(wire: Access__Output): Access {
  const id = nonEmpty(wire.id, 'Access.id');
  const meta = decodeMeta(wire.meta, 'Access');
  switch (wire.variant) {
    case 'grant':
      return { id, meta, kind: 'grant', spec: decodeGrantSpec(required(wire.grant, 'Access.grant')) };
    case 'allowance': {
      const allowance = decodeAllowance(required(wire.allowance, 'Access.allowance'));
      return { id, meta, kind: 'allowance', allowance };
    }
    default:
      throw malformed('Access.variant', 'is missing');
  }
}

export function encodeGrantSpec(spec: GrantSpec): Encoded<GrantSpec__Output> {
  return { ...spec, role: roles.encode(spec.role) };
}

export function decodeGrantSpec(wire: GrantSpec__Output): GrantSpec {
  return {
    name: wire.name,
    role: roles.decode(wire.role, 'GrantSpec.role'),
    stacks: wire.stacks,
    sshKeys: wire.sshKeys,
    endsAt: integer(wire.endsAt, 'GrantSpec.ends_at'),
    createdBy: wire.createdBy,
  };
}

export function decodeAllowance({ stack, kind, value }: Allowance__Output): Allowance {
  return { stack, kind, value };
}
