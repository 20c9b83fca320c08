// A button that changes the cluster. It first says what will happen and shows the command line. Only a user who may press it sees it.
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Action, ActionResult, StackRollback } from '../../shared/api/ui_messages.ts';
import { call } from '../live/server.ts';
import { useWorld } from '../live/world.ts';
import { CommandLine } from './command_line.tsx';

interface ActionProps {
  /** Of the service or release, and empty if that has none. Absent: the action is about a node. */
  readonly stack?: string;
  readonly verb: string;
  readonly name: string;
  readonly action: Action | StackRollback;
  readonly words: string;
  readonly onOpen?: () => void;
  readonly onDone?: (result: ActionResult) => void;
  readonly children: ComponentChildren;
}

export function ActionButton(props: ActionProps) {
  const [isOpen, setOpen] = useState(false);
  const open = () => {
    props.onOpen?.();
    setOpen(true);
  };
  const { rights } = useWorld();
  if (!(props.stack === undefined ? rights.changesNodes : rights.changes(props.stack))) {
    return null;
  }
  return (
    <>
      <button type="button" aria-haspopup="dialog" onClick={open}>
        {props.verb}
      </button>
      {isOpen && <Confirmation {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function Confirmation({
  verb,
  name,
  action,
  words,
  children,
  onDone,
  onClose,
}: ActionProps & { readonly onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [step, setStep] = useState<'asking' | 'working' | 'done'>('asking');
  const [note, setNote] = useState('');
  useLayoutEffect(() => {
    dialog.current?.showModal();
    dialog.current?.querySelector('input')?.select();
  }, []);
  const submit = (event: Event) => {
    event.preventDefault();
    setStep('working');
    call<ActionResult>('POST', 'action', action).then(
      (result) => {
        const { warnings } = result;
        onDone?.(result);
        setStep('done');
        setNote(warnings.join(' '));
        if (warnings.length === 0) {
          dialog.current?.close();
        }
      },
      (error: Error) => {
        setStep('asking');
        setNote(error.message);
      },
    );
  };
  return (
    <dialog ref={dialog} aria-label={`${verb} ${name}`} onClose={onClose}>
      <form onSubmit={submit}>
        <h2>
          {verb} {name}
        </h2>
        {children}
        <CommandLine words={words} />
        {note && (
          <p role="alert" class={`notice ${step === 'done' ? 'busy' : 'bad'}`}>
            {note}
          </p>
        )}
        <div class="tools">
          <button type="button" onClick={() => dialog.current?.close()}>
            {step === 'asking' ? 'Cancel' : 'Close'}
          </button>
          <button type="submit" class="primary" disabled={step !== 'asking'}>
            {{ asking: verb, working: 'Working…', done: 'Done' }[step]}
          </button>
        </div>
      </form>
    </dialog>
  );
}
