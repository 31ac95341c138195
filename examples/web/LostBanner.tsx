import type { LostWork, Write } from '@converge/edge';
import type { ReactNode } from 'react';
import { reasonOf, useAttempt } from './Toasts';
import { Icon } from './ui';

function explain({ refusalCode, isLost, rule, errors, why }: Write) {
  if (refusalCode === 'deleted') return 'Someone else has deleted it.';
  if (isLost) return 'Someone else changed it at the same time.';
  return rule === 'not-allowed' ? 'You no longer had permission.' : reasonOf({ errors, message: why });
}

interface Props {
  work: LostWork;
  title: string;
  /** Replaces the usual explanation. */
  reason?: string;
  children: ReactNode;
}

/** Shows work that has not taken effect. The device keeps it, also after a restart, until the user decides. */
export function LostBanner({ work, title, reason = explain(work.cause), children }: Props) {
  const attempt = useAttempt();
  return (
    <div className="banner refusal" role="alert">
      <Icon name="alert" />
      <div className="what">
        <strong>Not saved: {title}</strong>
        {children}
      </div>
      <details className="why">
        <summary>{reason}</summary>
        {work.cause.why}
      </details>
      <div className="actions">
        {work.cause.refusalCode !== 'deleted' && (
          <button type="button" onClick={() => attempt(work.retry)}>
            Try again
          </button>
        )}
        <button type="button" onClick={() => attempt(work.dismiss)}>
          Discard
        </button>
      </div>
    </div>
  );
}
