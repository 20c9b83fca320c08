// A terminal that is joined to a shell in a task. It is most of the page's code, so it loads only when a shell opens.
import { FitAddon } from '@xterm/addon-fit';
import { Terminal } from '@xterm/xterm';
import type { TerminalSize, Trouble } from '../../shared/api/ui_messages.ts';
import { openSocket } from './server.ts';

/** @returns a function that ends the shell */
export function openTerminal(
  place: HTMLElement,
  taskId: string,
  onEnd: (reason: string) => void,
): () => void {
  const { fontFamily, backgroundColor: background, color: foreground } = getComputedStyle(place);
  const terminal = new Terminal({
    fontFamily,
    fontSize: 13,
    screenReaderMode: true,
    theme: { background, foreground },
  });
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  terminal.open(place);
  fit.fit();
  // The shell takes Tab, so Shift-Tab is the way out for the keyboard.
  terminal.attachCustomKeyEventHandler((event) => !(event.key === 'Tab' && event.shiftKey));

  const socket = openSocket(`shell?task=${taskId}&rows=${terminal.rows}&columns=${terminal.cols}`);
  const send = (data: string | Uint8Array<ArrayBuffer>) =>
    socket.readyState === WebSocket.OPEN && socket.send(data);
  const resizes = new ResizeObserver(() => fit.fit());
  let reason = 'The shell has ended.';
  socket.binaryType = 'arraybuffer';
  socket.onopen = () => {
    resizes.observe(place);
    terminal.focus();
  };
  socket.onmessage = ({ data }) => {
    if (typeof data === 'string') {
      reason = (JSON.parse(data) as Trouble).trouble;
    } else {
      terminal.write(new Uint8Array(data));
    }
  };
  socket.onclose = () => onEnd(reason);
  terminal.onData((keys) => send(new TextEncoder().encode(keys)));
  terminal.onResize(({ rows, cols }) => send(JSON.stringify({ rows, columns: cols } satisfies TerminalSize)));
  return () => {
    socket.onclose = null;
    socket.close();
    resizes.disconnect();
    terminal.dispose();
  };
}
