import { type ReactNode, type Ref, type SubmitEvent, useState } from 'react';
import { type Failure, reasonOf } from './Toasts';

interface Props {
  className?: string;
  ref?: Ref<HTMLFormElement>;
  /** Empties the form at once, so that the user can enter the next item while this one is stored. */
  isRepeated?: boolean;
  /** Gets a function that returns the trimmed value of a control. */
  onSubmit(field: (name: string) => string): Promise<unknown>;
  children: ReactNode;
}

/** A form that shows why its write was rejected. Unless it is repeated, it ignores submissions while one is running. */
export function Form({ className, ref, isRepeated, onSubmit, children }: Props) {
  const [error, setError] = useState('');
  const [running, setRunning] = useState(0);
  async function submit(event: SubmitEvent<HTMLFormElement>) {
    event.preventDefault();
    if (running && !isRepeated) return;
    const form = event.currentTarget;
    const data = new FormData(form);
    if (isRepeated) form.reset();
    setError('');
    setRunning((count) => count + 1);
    try {
      await onSubmit((name) => String(data.get(name) ?? '').trim());
    } catch (failure) {
      setError(reasonOf(failure as Failure));
      if (isRepeated) restore(form, data);
    } finally {
      setRunning((count) => count - 1);
    }
  }
  return (
    <form className={className} ref={ref} onSubmit={submit} aria-busy={running > 0} noValidate>
      {children}
      {error && (
        <p className="error" role="alert">
          {error}
        </p>
      )}
    </form>
  );
}

/** Puts rejected input back, before any text that has been typed since. */
function restore(form: HTMLFormElement, data: FormData) {
  for (const [name, value] of data) {
    const control = form.elements.namedItem(name);
    if (control instanceof HTMLSelectElement) control.value = String(value);
    if (control instanceof HTMLInputElement) control.value = `${value} ${control.value}`.trim();
  }
}
