import { expect, it } from 'vitest';
import { logDetails } from './log_details.ts';

const subject = {
  labels: { 'com.shop.tier': 'front end', other: 'x' },
  env: ['REGION=eu=1', 'PATH=/bin'],
  tag: {
    ID: 'abc',
    FullID: 'abcdef',
    Name: 'web.1.x',
    Command: 'sh',
    Hostname: 'h1',
    DaemonName: 'docker',
    ImageID: '123',
    ImageFullID: 'sha256:123',
    ImageName: 'web:1',
  },
};

it.each([
  [{}, ''],
  [{ labels: 'other,missing', env: 'REGION', tag: '{{.Name}}' }, 'REGION=eu%3D1,other=x,tag=web.1.x'],
  // 1.0.0 stored such a look-ahead. The other options still count.
  [{ 'labels-regex': '^(?!org)', 'env-regex': 'ION$' }, 'REGION=eu%3D1'],
  // 1.2.0 stored a pattern of any size.
  [{ 'labels-regex': '.{1,1000}x.{1,1000}', 'env-regex': 'ION$' }, 'REGION=eu%3D1'],
  [{ 'labels-regex': '(?i)^COM[.]', 'env-regex': 'ION$' }, 'REGION=eu%3D1,com.shop.tier=front+end'],
  [{ labels: 'other', unknown: 'stored by an earlier release' }, ''],
])('%j choose the details %s', (options, details) => {
  expect(logDetails({ name: 'json-file', options }, subject)).toBe(details);
});
