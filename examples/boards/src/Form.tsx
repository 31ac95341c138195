import { type ReactNode, type SubmitEvent, useState } from 'react';
import { type Failure, reasonOf } from '../../web/Toasts';

interface Props {
  className?: string;
  /** Gets a function that returns the trimmed value of a control. */
  onSubmit(field: (name: string) => string, form: HTMLFormElement): Promise<unknown>;
  children: ReactNode;
}

/** A form that shows why its write was rejected, and ignores submissions while one is running. */
export function Form({ className, onSubmit, children }: Props) {
  const [error, setError] = useState('');
  const [isBusy, setBusy] = useState(false);
  async function submit(event: SubmitEvent<HTMLFormElement>) {
    event.preventDefault();
    if (isBusy) return;
    const form = event.currentTarget;
    const data = new FormData(form);
    setError('');
    setBusy(true);
    try {
      await onSubmit((name) => String(data.get(name) ?? '').trim(), form);
    } catch (failure) {
      setError(reasonOf(failure as Failure));
    } finally {
      setBusy(false);
    }
  }
  return (
    <form className={className} onSubmit={submit} aria-busy={isBusy} noValidate>
      {children}
      {error && (
        <p className="error" role="alert">
          {error}
        </p>
      )}
    </form>
  );
}
