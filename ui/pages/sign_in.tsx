// What a browser without a session sees.
import { useState } from 'preact/hooks';

interface SignInProps {
  readonly needs: 'token' | 'password';
  readonly trouble: string;
  readonly onPassword: (password: string) => void;
}

export function SignInPage({ needs, trouble, onPassword }: SignInProps) {
  const [password, setPassword] = useState('');
  const submit = (event: Event) => {
    event.preventDefault();
    onPassword(password);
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
