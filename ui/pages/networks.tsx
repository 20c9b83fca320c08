// What is published, and which services meet in which network.
import { useWorld } from '../live/world.ts';
import { byName } from '../model/cluster.ts';
import { CommandLine } from '../parts/command_line.tsx';
import { Heading, Section, Table } from '../parts/layout.tsx';
import { ServiceLink } from '../parts/marks.tsx';
import { PortTable } from '../parts/port_table.tsx';

export function NetworksPage() {
  const { cluster } = useWorld();
  const services = byName(cluster.services.values());
  const members = (networkId: string) =>
    services.flatMap(({ ID, Networks }) =>
      Networks.filter((network) => network.ID === networkId).map(({ VirtualIP }) => (
        <li key={ID}>
          <ServiceLink id={ID} /> <span class="muted">{VirtualIP}</span>
        </li>
      )),
    );
  return (
    <>
      <Heading title="Networks and ports" />
      <Section title="Published ports">
        <PortTable services={services} />
      </Section>
      <Section title="Networks">
        <Table
          rows={byName(cluster.networks.values())}
          empty="The cluster has no network."
          columns={[
            ['Network', ({ Name }) => <b>{Name}</b>],
            ['Kind', ({ Driver, Traits }) => [Driver, ...Traits].join(', '), 'extra'],
            ['Subnets', ({ Subnets }) => Subnets.join(', '), 'extra'],
            ['Services and their addresses', ({ ID }) => <ul class="members">{members(ID)}</ul>, 'prose'],
          ]}
        />
      </Section>
      <CommandLine words="network ls" />
    </>
  );
}
