import { expect, it } from 'vitest';
import { writeRegistries } from './registries.ts';

it('info tells how registries are reached, without the password of a proxy', () => {
  const told = writeRegistries({
    insecureRegistries: ['r:5000', '10.1.0.0/16'],
    defaultRegistry: '',
    registryMirrors: ['https://m.example/'],
    proxy: { http: 'http://me:p@ss@proxy.example:3128', https: 'me:secret@proxy.example', none: 'localhost' },
  });
  expect(told).toMatchObject({
    IndexServerAddress: 'https://index.docker.io/v1/',
    RegistryConfig: {
      InsecureRegistryCIDRs: ['::1/128', '127.0.0.0/8', '10.1.0.0/16'],
      IndexConfigs: { 'r:5000': { Secure: false }, 'docker.io': { Mirrors: ['https://m.example/'] } },
    },
    HttpProxy: 'http://xxxxx:xxxxx@proxy.example:3128',
    HttpsProxy: 'xxxxx:xxxxx@proxy.example',
    NoProxy: 'localhost',
  });
});
