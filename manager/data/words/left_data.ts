// The sentences about data that a service leaves behind, for the plan, the API's warnings and the doctor. Pure.
import { dataText } from '../../../shared/model/volumes/volume.ts';
import { shellWord } from '../../../shared/text.ts';
import type { Departure } from '../homes/left_data.ts';
import type { Site } from '../homes/whereabouts.ts';

/** Without a full stop, like other warnings. */
export function departureText(departure: Departure): string {
  const { data, service } = departure;
  const what = data.isDatabase ? 'database' : 'files';
  const owner = service === data.holder ? `its ${what}` : `the ${what} of ${data.holder}`;
  const where = data.site === undefined ? '' : ` on ${data.site.hostname}`;
  const left = `${service} leaves ${owner} behind in ${dataText(data.name)}${where}`;
  return `${left}: ${changeText(departure)}. To keep the data, ${wayBack(departure)}`;
}

export function departureFinding(departure: Departure): string {
  const { name, site } = departure.data;
  const release = `If the change is intended, run \`${commandOn('release', name, site)}\`.`;
  // A service that still mounts the data keeps its home.
  const isMounted = departure.change.kind === 'path' || departure.change.kind === 'image';
  const cost = isMounted
    ? ''
    : ' That also ends the way back, because a rollback could then start empty. So wait until you need no rollback.';
  return `${departureText(departure)}. ${release}${cost}`;
}

function changeText({ data: { lastUse }, change }: Departure): string {
  switch (change.kind) {
    case 'volume':
      return change.name === undefined
        ? `it has no data at ${lastUse.path} any more`
        : `it has ${dataText(change.name)} at ${lastUse.path} instead`;
    case 'stack':
      return `it looks like that service in a renamed stack, and has ${dataText(change.name)} at ${lastUse.path} instead`;
    case 'path':
      return `the mount has moved to ${change.path}, and its program may still look at ${lastUse.path}`;
    case 'image':
      return `its new image keeps data in ${change.path}, and may ignore ${lastUse.path}`;
    case 'node':
      return 'it has another copy of that name on another node, which begins empty';
  }
}

function wayBack({ data: { name, site, holder, lastUse }, service, change }: Departure): string {
  switch (change.kind) {
    case 'volume':
    case 'stack':
    case 'path':
      return `mount ${name} at ${lastUse.path}`;
    case 'image':
      return `use the earlier image, or set the program's data folder to ${lastUse.path}`;
    case 'node': {
      const use = `allow ${site?.hostname} in its constraints, and run \`${commandOn('use', name, site)}\``;
      return change.hasHolder ? `remove ${service}, or remove ${holder}, ${use}` : use;
    }
  }
}

function commandOn(verb: 'use' | 'release', name: string, site: Site | undefined): string {
  return `skein volume ${verb} --node ${shellWord(site?.hostname ?? '')} ${shellWord(name)}`;
}
