// The domains of all services, and the nodes that answer for them.
import { useWorld } from '../live/world.ts';
import { CommandLine } from '../parts/command_line.tsx';
import { DomainFaults, DomainSection } from '../parts/domains.tsx';
import { Heading, Section, Table } from '../parts/layout.tsx';
import { NodeLink, Status } from '../parts/marks.tsx';

const TONES = { serving: 'good', starting: 'busy', failed: 'bad', down: 'bad' } as const;

export function DomainsPage() {
  const { domains } = useWorld().cluster;
  return (
    <>
      <Heading title="Domains" />
      <DomainFaults list={domains} />
      <DomainSection title="Routes" list={domains} />
      <Section title="Entry nodes">
        <Table
          rows={domains.Nodes}
          empty="No node answers for domains."
          columns={[
            ['Node', ({ ID }) => <NodeLink id={ID} />],
            ['Address', ({ Address }) => Address],
            ['State', ({ State }) => <Status health={{ tone: TONES[State], word: State }} />],
          ]}
        />
      </Section>
      <CommandLine words="domain ls" />
    </>
  );
}
