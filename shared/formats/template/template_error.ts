/** A template that cannot be read, or that does not fit its data; the message says which word is wrong. */
export class TemplateError extends Error {
  override readonly name = 'TemplateError';
}

/** In the words of Go's parser, which docker prints too. */
export function parsingError(message: string): TemplateError {
  return new TemplateError(`template parsing error: template: :1: ${message}`);
}
