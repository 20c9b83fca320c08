// Refuses specs of which a node of an earlier release would run only half. A leader of that release would accept them. Pure.
import { composeKeysIn } from '../../../shared/api/compose_keys.ts';
import type { ServiceSpec, SwarmNode } from '../../client/types.ts';
import { rulesOf, ruleUpgradeProblem } from '../../service/spec/domain_rules.ts';
import { earlierHost } from '../model.ts';

export function featureProblems(
  specs: readonly ServiceSpec[],
  nodes: readonly SwarmNode[],
): readonly string[] {
  const ruled = specs.find((spec) => Object.keys(rulesOf(spec).labels).length > 0);
  const ofRules = ruled && ruleUpgradeProblem(nodes);
  return [...(ofRules ? [`${ruled.Name}: ${ofRules}`] : []), ...keyProblems(specs, nodes)];
}

function keyProblems(specs: readonly ServiceSpec[], nodes: readonly SwarmNode[]): readonly string[] {
  const earlier = earlierHost(nodes, 'compose-keys', 'node');
  if (earlier === undefined) {
    return [];
  }
  return specs.flatMap(({ Name, TaskTemplate }) =>
    composeKeysIn(TaskTemplate.ContainerSpec.Labels ?? {}).map(
      ({ key }) => `${Name}: ${key} needs skein 1.2.0 on every node: upgrade ${earlier} first`,
    ),
  );
}
