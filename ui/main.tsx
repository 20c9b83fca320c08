// Entry point of the web page: signs in with the token of the link, and shows the cluster or the way in.
import { render } from 'preact';
import type { SessionState } from '../shared/api/ui_messages.ts';
import { App } from './app.tsx';
import { call, signIn } from './live/server.ts';
import { SignInPage } from './pages/sign_in.tsx';
import { applyTheme } from './parts/theme.tsx';

const root = document.body.appendChild(document.createElement('div'));

/** If the server does not answer, the page stays as it is. */
async function show(trouble: string): Promise<void> {
  const session = await call<SessionState>('GET', 'session').catch(() => undefined);
  if (session?.kind === 'signed-in') {
    render(<App {...session} checkSession={checkSession} />, root);
  } else if (session !== undefined) {
    render(<SignInPage needs={session.needs} trouble={trouble} onPassword={enter} />, root);
  }
}

function checkSession(): void {
  void show('');
}

function enter(secret: string, name = ''): void {
  signIn(secret, name).then(checkSession, (error: Error) => show(error.message));
}

/** The token is in the fragment, so that no proxy logs it. @returns false without one */
function enterByLink(): boolean {
  const [, token] = /^#token=(.+)$/.exec(location.hash) ?? [];
  if (token !== undefined) {
    history.replaceState(null, '', '#/');
    enter(token);
  }
  return token !== undefined;
}

applyTheme();
addEventListener('hashchange', enterByLink);
if (!enterByLink()) {
  checkSession();
}
