import { describe, expect, it } from 'vitest';
import { parseFlags, readOptions } from './options.ts';

const parseOptions = (words: readonly string[]) => ({ options: readOptions(parseFlags(words)) });

describe('the flags of registries', () => {
  it('take what people write for dockerd', () => {
    const line =
      '--registry-mirror https://m.example --insecure-registry http://r:5000/ --insecure-registry 10.0.0.0/8';
    expect(parseOptions(line.split(' '))).toMatchObject({
      options: { registryMirrors: ['https://m.example/'], insecureRegistries: ['r:5000', '10.0.0.0/8'] },
    });
  });

  it.each([
    ['--registry-mirror=m.example', /takes https:\/\/HOST/],
    ['--registry-mirror=https://m.example/hub?a=b', /no query/],
    ['--registry-mirror=https://me:secret@m.example', /^(?!.*secret).*no user name or password/],
    ['--insecure-registry=a b', /--insecure-registry takes HOST or HOST:PORT, not 'a b'/],
    ['--default-registry=r --registry-mirror=https://m', /give one of them/],
  ])('refuse %s', (line, message) => {
    const words = line.split(/ (?=--)/);
    expect(() => parseOptions(words)).toThrow(message);
  });
});

describe('--node-generic-resource', () => {
  const given = (...resources: readonly string[]) =>
    parseOptions(resources.flatMap((resource) => ['--node-generic-resource', resource]));

  it('says how many of a kind this node has, or their names', () => {
    const genericResources = [
      { kind: 'gpu', value: 2 },
      { kind: 'fpga', value: 'left' },
    ];
    expect(given('gpu=2', 'fpga=left')).toMatchObject({ options: { genericResources } });
  });

  it.each([
    ['gpu=a gpu=2', /either a number, or names/],
    ['gpu=a gpu=a', /names that all differ/],
    ['gpu=-1', /KIND=NUMBER, not/],
    ['gpu=a,b', /KIND=NUMBER, not/],
    ['gpu', /KIND=NUMBER, not 'gpu'/],
    ['=2', /KIND=NUMBER, not '=2'/],
  ])('refuses %s', (resource, message) => {
    expect(() => given(...resource.split(' '))).toThrow(message);
  });
});

describe("Docker's paths", () => {
  it.each([
    [[], 'machine'],
    [['--exec-root', '/run/other'], 'containers'],
    [['--exec-root', '/run/other', '--docker-paths', 'on'], 'machine'],
    [['--docker-paths', 'off'], 'none'],
  ])('with %j are for: %s', (flags, dockerPaths) => {
    expect(parseOptions(flags)).toMatchObject({ options: { dockerPaths } });
  });
});
