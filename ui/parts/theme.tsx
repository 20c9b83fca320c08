// Dark or light. The page follows the system until the user chooses the other one.
const STORED = 'skein-theme';

export function applyTheme(): void {
  document.documentElement.style.colorScheme = localStorage.getItem(STORED) ?? '';
}

function switchTheme(): void {
  const other = matchMedia('(prefers-color-scheme: dark)').matches ? 'light' : 'dark';
  localStorage.setItem(STORED, localStorage.getItem(STORED) === other ? '' : other);
  applyTheme();
}

export function ThemeButton() {
  return (
    <button
      type="button"
      class="quiet"
      aria-label="Switch between dark and light"
      title="Dark or light"
      onClick={switchTheme}
    >
      <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
        <circle cx="8" cy="8" r="6.5" fill="none" stroke="currentColor" stroke-width="1.5" />
        <path d="M8 1.5a6.5 6.5 0 0 1 0 13z" fill="currentColor" />
      </svg>
    </button>
  );
}
