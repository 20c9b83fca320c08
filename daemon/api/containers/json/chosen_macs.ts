// Networks derive the MAC of a member from its address. Only a plain container's record knows a MAC that its user chose.
import type { ContainerView } from '../../../../worker/plain_container/api.ts';

type Json = Record<string, unknown>;

/** The JSON of a network, with the MACs that its members have by `--mac-address`. */
export function withChosenMacs(network: Json, viewOf: (id: string) => ContainerView | undefined): Json {
  const members = Object.entries((network['Containers'] ?? {}) as Record<string, Json>).map(
    ([id, member]) => {
      const { config, run } = viewOf(id)?.record ?? {};
      const at = run?.attachments.findIndex(({ addresses }) =>
        addresses.some((one) => one === member['IPv4Address']),
      );
      const mac =
        config?.networking.kind === 'overlay' ? config.networking.networks[at ?? -1]?.macAddress : undefined;
      return [id, mac === undefined ? member : { ...member, MacAddress: mac }] as const;
    },
  );
  return members.length === 0 ? network : { ...network, Containers: Object.fromEntries(members) };
}
