// What skein tells the operator about firewall rules that it must not change, with the remedy. Pure.
import { HOST_LINK_PREFIX } from '../desired/addressing.ts';
import { TRANSFER_RANGE } from '../desired/transfer.ts';
import { HOST_LINKS } from '../table/nft_host.ts';
import { DOCKER_USER } from './forward_plan.ts';
import { Passage, SIDES } from './passage.ts';
import type { Chains } from './rules.ts';

const TO_DOCKERS_NETWORKS = /oifname "(?:docker|br-)|ip daddr 172\.(?:1[6-9]|2\d|3[01])\./;

/** @param table family and name */
export function closedChains(table: string, chains: Chains): string[] {
  return [...chains]
    .filter(([, { policy }]) => policy !== undefined)
    .flatMap(([name]) => {
      const sides = SIDES.filter((side) => new Passage(chains, side).isClosed(name));
      const lost = sides.map((side) => (side === 'iifname' ? 'send' : 'get')).join(' and ');
      const remedy = sides.map((side) => `insert rule ${table} ${name} ${side} "${HOST_LINKS}" accept`);
      return sides.length === 0
        ? []
        : [`chain ${name} of table ${table} drops what containers ${lost}: nft '${remedy.join('; ')}'`];
    });
}

/** Filters that name Docker's links or addresses leave skein's ports open. */
export function filtersForDockerOnly(chains: Chains): string[] {
  const rules = chains.get(DOCKER_USER)?.rules ?? [];
  const guardsDocker = rules.some(
    ({ conditions, verdict }) => ['refuse', 'jump'].includes(verdict) && TO_DOCKERS_NETWORKS.test(conditions),
  );
  const knowsSkein = rules.some(
    ({ conditions }) => conditions.includes(`"${HOST_LINK_PREFIX}`) || conditions.includes(TRANSFER_RANGE),
  );
  return guardsDocker && !knowsSkein
    ? [
        `rules of ${DOCKER_USER} name Docker's links or addresses, so they do not guard skein's published ports: repeat them with -o sk-+`,
      ]
    : [];
}
