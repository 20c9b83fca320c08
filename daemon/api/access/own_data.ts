// Says which volumes and folders of the cluster belong to a grant's stacks. The managers know no stack of data, so the
// services that use it decide.
import { outsideStacks } from '../../../shared/access/errors.ts';
import { stackOf } from '../../../shared/access/reach/reach.ts';
import { coversStack } from '../../../shared/model/access.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import { dataText } from '../../../shared/model/volumes/volume.ts';
import type { ControlService } from '../../../shared/protocol/control.ts';
import type { DataCopy } from '../../../shared/protocol/data.ts';
import type { RequestContext } from '../request.ts';
import { allServices } from '../swarm/paged_lists.ts';

/** Returns the copies that only services of the caller's stacks use. A client with all rights has all. */
export async function ownCopies(
  copies: readonly DataCopy[],
  control: ControlService,
  context: RequestContext,
): Promise<readonly DataCopy[]> {
  const grant = context.caller?.grant.spec;
  if (grant === undefined) {
    return copies;
  }
  const stacks = await stacksOfServices(control, context);
  return copies.filter(
    ({ users }) => users.length > 0 && users.every((user) => coversStack(grant, stacks.get(user) ?? '')),
  );
}

/** Backups know data by its name alone, so the users on all nodes count. @throws SkeinError `outside-stacks` */
export async function requireOwnData(
  name: string,
  control: ControlService,
  context: RequestContext,
): Promise<void> {
  const grant = context.caller?.grant.spec;
  if (grant === undefined) {
    return;
  }
  const [{ copies }, stacks] = await Promise.all([
    control.listData({ node: '' }, context),
    stacksOfServices(control, context),
  ]);
  const users = copies.filter((copy) => copy.name === name).flatMap((copy) => copy.users);
  const owners = users.length === 0 ? [''] : users.map((user) => stacks.get(user) ?? '');
  const other = owners.find((stack) => !coversStack(grant, stack));
  if (other !== undefined) {
    throw outsideStacks(grant, dataText(name), other);
  }
}

/** By the service's name. */
async function stacksOfServices(
  control: ControlService,
  context: RequestContext,
): Promise<ReadonlyMap<string, string>> {
  const asked = { filters: { label: [STACK_LABEL] }, status: false };
  return new Map(
    await allServices(
      control,
      asked,
      context,
      ({ service: { spec } }) => [spec.name, stackOf(spec)] as const,
    ),
  );
}
