// Codec of the stored grants and allowances.
import type { Role } from '../../api/access.ts';
import type { Access, Allowance, GrantSpec } from '../../model/access.ts';
import { enumCodec, integer, malformed, nonEmpty, required } from '../fields.ts';
import type { AccessRecord__Output } from '../generated/skein/v1/AccessRecord.ts';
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

export function encodeAccess(record: Access): Encoded<AccessRecord__Output> {
  return {
    id: record.id,
    meta: encodeMeta(record.meta),
    grant: record.kind === 'grant' ? encodeGrantSpec(record.spec) : undefined,
    allowance: record.kind === 'allowance' ? record.allowance : undefined,
  };
}

export function decodeAccess(wire: AccessRecord__Output): Access {
  const id = nonEmpty(wire.id, 'AccessRecord.id');
  const meta = decodeMeta(wire.meta, 'AccessRecord');
  switch (wire.variant) {
    case 'grant':
      return { id, meta, kind: 'grant', spec: decodeGrantSpec(required(wire.grant, 'AccessRecord.grant')) };
    case 'allowance': {
      const allowance = decodeAllowance(required(wire.allowance, 'AccessRecord.allowance'));
      return { id, meta, kind: 'allowance', allowance };
    }
    default:
      throw malformed('AccessRecord.variant', 'is missing');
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
