// What a browser without a session sees.
import { useState } from 'preact/hooks';
import type { SignIn } from '../../shared/api/ui_messages.ts';

interface SignInProps {
  readonly needs: SignIn;
  readonly trouble: string;
  readonly onPassword: (password: string, name: string) => void;
}

export function SignInPage({ needs, trouble, onPassword }: SignInProps) {
  const [password, setPassword] = useState('');
  const [name, setName] = useState('');
  const submit = (event: Event) => {
    event.preventDefault();
    onPassword(password, name);
  };
  return (
    <main class="gate">
      <form class="card" onSubmit={submit}>
        <img src="icon.svg" alt="" width={40} height={40} />
        <h1>Sign in to skein</h1>
        {trouble && (
          <p role="alert" class="notice bad">
            {trouble}
          </p>
        )}
        {needs === 'token' ? (
          <p>
            Open the newest link that <code>skein ui</code> printed in its terminal. Each link signs one
            browser in.
          </p>
        ) : (
          <>
            {needs === 'user' && (
              <label>
                Name
                <input
                  type="text"
                  autocomplete="username"
                  required
                  onInput={(event) => setName(event.currentTarget.value)}
                />
              </label>
            )}
            <label>
              Password
              <input
                type="password"
                autocomplete="current-password"
                required
                onInput={(event) => setPassword(event.currentTarget.value)}
              />
            </label>
            <button type="submit" class="primary">
              Sign in
            </button>
          </>
        )}
      </form>
    </main>
  );
}
