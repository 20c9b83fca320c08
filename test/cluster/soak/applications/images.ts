// The images of the applications: the archives of deploy/soak-images.sh, with the settings of the official images.
import { changeFlags } from '../../support/server_images.ts';
import type { Image } from './application.ts';

type Program = 'postgres' | 'mariadb' | 'redis' | 'gitea' | 'mediawiki';

const COMMON = [
  'ENV PATH=/postgres/bin:/usr/sbin:/usr/bin:/sbin:/bin:/busybox',
  'ENTRYPOINT ["/entrypoint.sh"]',
];

function flagsOf(...changes: readonly string[]): readonly string[] {
  return changes.flatMap((change) => ['--change', change]);
}

const FLAGS: Readonly<Record<Program, readonly string[]>> = {
  postgres: changeFlags('postgres', 'CMD ["postgres"]'),
  mariadb: changeFlags('mariadb', 'CMD ["mariadbd"]'),
  redis: changeFlags('redis', 'CMD ["redis-server"]'),
  gitea: flagsOf('VOLUME /var/lib/gitea', 'EXPOSE 3000', 'CMD ["gitea","web"]'),
  mediawiki: flagsOf('WORKDIR /var/lib/mediawiki', 'EXPOSE 80', 'STOPSIGNAL SIGWINCH', 'CMD ["apache2"]'),
};

/** Gitea is not Debian's, and has one version. */
function archiveOf(program: Program, debian: 12 | 13): string {
  const name = program === 'gitea' ? program : `${program}-debian${debian}`;
  return `/var/cache/skein-test/soak-images/${name}.tar`;
}

export function imageOf(program: Program, debian: 12 | 13): Image {
  const name = program === 'gitea' ? 'gitea:1.25' : `${program}:debian${debian}`;
  const archive = archiveOf(program, debian);
  return { name, archive, importArguments: [...FLAGS[program], ...flagsOf(...COMMON), archive, name] };
}
