// biome-ignore-all lint/suspicious/noTemplateCurlyInString: variables of Dockerfiles look like this.
import { expect, it } from 'vitest';
import { imagesIn, secretsHeader } from './headers.ts';

it('finds the images whose registries may need a login', () => {
  const text =
    'ARG R="a.example"\nARG S=x\nFROM --platform=linux ${R}/a AS b\nCOPY --from=$S/c . .\nRUN --mount=from=d,target=/e f';
  expect(imagesIn(text, { S: 'b.example' })).toEqual(['a.example/a', 'b.example/c', 'd']);
});

it('refuses a wrong --secret without repeating it', () => {
  expect(() => secretsHeader(['id=a,value=hunter2'], {})).toThrow(/^invalid --secret(?!.*hunter2)/);
});
