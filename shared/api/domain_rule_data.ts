// Reads the secret of a login, and the config of a page. No problem quotes the content. Pure.
import { NotText, readTypedText } from '../formats/typed_text.ts';
import { doubtsAbout, loginProblem, readUserFile, type User, type UserFile } from '../formats/user_file.ts';

export const MAX_USERS = 1_000;
/** The proxy sends a page from one buffer, together with its headers. */
export const MAX_PAGE_BYTES = 32_768;

export type DataReading<Content> =
  | { readonly content: Content; readonly problem?: undefined }
  | { readonly content?: undefined; readonly problem: string };

/** @returns each `USER:PASSWORD` that lets somebody in */
export function readUsers(data: Uint8Array): DataReading<readonly string[]> {
  const { content: users, problem } = usersOf(data);
  if (users === undefined) {
    return { problem };
  }
  const logins = users.flatMap(({ name, password, written }) => [`${name}:${password}`, written]);
  return { content: [...new Set(logins)] };
}

/** For the person who has just given the secret. They tell something about its passwords. */
export function loginWarnings(secret: string, data: Uint8Array): readonly string[] {
  return doubtsAbout(usersOf(data).content ?? []).map((doubt) => `in the login ${secret}, ${doubt}`);
}

function usersOf(data: Uint8Array): DataReading<readonly User[]> {
  let file: UserFile;
  try {
    file = readUserFile(readTypedText(data));
  } catch (error) {
    if (error instanceof NotText) {
      return { problem: `it ${error.message}` };
    }
    throw error;
  }
  if (file.users === undefined) {
    return { problem: `line ${file.line} ${file.problem}` };
  }
  for (const user of file.users) {
    const problem = loginProblem(user);
    if (problem !== undefined) {
      return { problem: `line ${user.line} ${problem}` };
    }
  }
  const { size } = new Set(file.users.map(({ written }) => written));
  return size === 0 || size > MAX_USERS
    ? { problem: `it must have 1 to ${MAX_USERS} lines USER:PASSWORD` }
    : { content: file.users };
}

export function readPage(data: Uint8Array): DataReading<string> {
  if (data.length > MAX_PAGE_BYTES) {
    return {
      problem: `it has ${data.length} bytes, and a page may have ${MAX_PAGE_BYTES}: load images and fonts from elsewhere`,
    };
  }
  const content = textOf(data);
  return content === undefined || content.includes('\0')
    ? { problem: 'it is no text in UTF-8' }
    : { content };
}

function textOf(data: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(data);
  } catch {
    return undefined;
  }
}
