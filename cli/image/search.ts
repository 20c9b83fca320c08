// skein search
import { registryAuthFor } from '../client/registry_auth.ts';
import { defineCommand } from '../command.ts';
import { integer, text, toggle } from '../flags/flag.ts';
import { printList } from '../format/list.ts';
import { truncateText } from '../../shared/formats/units.ts';
import { filterFlag, toFilters } from '../opts/filter.ts';

interface Found {
  readonly name: string;
  readonly description: string;
  readonly star_count: number;
  readonly is_official: boolean;
}

const COLUMNS = {
  headers: { Name: 'NAME', Description: 'DESCRIPTION', StarCount: 'STARS', IsOfficial: 'OFFICIAL' },
  table: ['Name', 'Description', 'StarCount', 'IsOfficial'],
  quiet: 'Name',
};
const DESCRIPTION_COLUMNS = 45;

export const command = defineCommand({
  usage: 'search [OPTIONS] TERM',
  summary: 'Search Docker Hub for images',
  examples: [
    ['search nginx', 'find images of Docker Hub'],
    ['search registry.example:5000/web', 'find repositories of another registry'],
  ],
  flags: {
    filter: filterFlag(undefined, 'f'),
    format: text('Format output using a custom template: table, json, "table TEMPLATE" or TEMPLATE'),
    limit: integer('Max number of search results'),
    'no-trunc': toggle("Don't truncate output"),
  },
  args: { min: 1, max: 1 },
  async run({ api, env, stdout, stderr }, { flags, args: [term = ''] }) {
    const auth = await registryAuthFor(term, { env, stderr });
    const found = await api.get<readonly Found[]>('/images/search', {
      query: { term, limit: flags.limit },
      filters: toFilters(flags.filter),
      ...(auth !== undefined && { headers: { 'x-registry-auth': auth } }),
    });
    const rows = found.map((image) => {
      const description = image.description.replace(/[\r\n]/g, ' ');
      return {
        Name: image.name,
        Description: flags['no-trunc'] ? description : truncateText(description, DESCRIPTION_COLUMNS),
        StarCount: String(image.star_count),
        IsOfficial: image.is_official ? '[OK]' : '',
      };
    });
    printList(stdout, COLUMNS, { ...flags, quiet: false }, rows);
    return 0;
  },
});
