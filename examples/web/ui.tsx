// Small components that several pages share.
import { type ReactNode, type SyntheticEvent, use, useEffect, useRef } from 'react';
import { DemoContext, nameOf } from './demo';

const ICONS = {
  alert: 'M12 8v5m0 3.5v.01M21 12a9 9 0 1 1-18 0 9 9 0 0 1 18 0',
  back: 'm14 6-6 6 6 6',
  board: 'M5 4h14a2 2 0 0 1 2 2v12a2 2 0 0 1-2 2H5a2 2 0 0 1-2-2V6a2 2 0 0 1 2-2m3 4v7m4-7v4m4-4v8',
  calendar: 'M4 10h16M8 3v4m8-4v4M6 5h12a2 2 0 0 1 2 2v11a2 2 0 0 1-2 2H6a2 2 0 0 1-2-2V7a2 2 0 0 1 2-2',
  camera:
    'M5 7h3l2-3h4l2 3h3a2 2 0 0 1 2 2v9a2 2 0 0 1-2 2H5a2 2 0 0 1-2-2V9a2 2 0 0 1 2-2m10 6a3 3 0 1 1-6 0 3 3 0 0 1 6 0',
  clock: 'M12 7v5l3 2m6-2a9 9 0 1 1-18 0 9 9 0 0 1 18 0',
  close: 'm7 7 10 10M17 7 7 17',
  comment: 'M6 4h12a3 3 0 0 1 3 3v7a3 3 0 0 1-3 3h-6l-5 4v-4H6a3 3 0 0 1-3-3V7a3 3 0 0 1 3-3',
  globe: 'M3 12h18m0 0a9 9 0 1 1-18 0 9 9 0 0 1 18 0m-9-9c-5 5-5 13 0 18 5-5 5-13 0-18',
  grip: 'M9 6v.01M9 12v.01M9 18v.01M15 6v.01M15 12v.01M15 18v.01',
  jobs: 'm3 7 2 2 4-4M3 17l2 2 4-4m4-8h8m-8 10h8',
  leave: 'M10 4H6a2 2 0 0 0-2 2v12a2 2 0 0 0 2 2h4m6-12 4 4-4 4m4-4H9',
  mail: 'm3 8 9 6 9-6M5 5h14a2 2 0 0 1 2 2v10a2 2 0 0 1-2 2H5a2 2 0 0 1-2-2V7a2 2 0 0 1 2-2',
  next: 'm10 6 6 6-6 6',
  pin: 'M12 21s7-6 7-11a7 7 0 0 0-14 0c0 5 7 11 7 11m2-11a2 2 0 1 1-4 0 2 2 0 0 1 4 0',
  plus: 'M12 5v14M5 12h14',
  teams: 'M2 20a7 6 0 0 1 14 0M13 7a4 4 0 1 1-8 0 4 4 0 0 1 8 0m4-3a4 4 0 0 1 0 6m2 5a6 6 0 0 1 3 5',
};

export function Icon({ name }: { name: keyof typeof ICONS }) {
  return (
    <svg className="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={ICONS[name]} />
    </svg>
  );
}

export function Brand() {
  const { name, logo } = use(DemoContext);
  return (
    <div className="brand">
      <img src={logo} alt="" />
      <span>{name}</span>
    </div>
  );
}

export function Avatar({ user = '' }: { user?: string }) {
  const { users } = use(DemoContext);
  const name = nameOf(user);
  return (
    <span className="avatar" data-color={Object.keys(users).indexOf(user)} role="img" aria-label={name} title={name}>
      {user
        ? name
            .split(' ')
            .map((word) => word.charAt(0))
            .join('')
        : '–'}
    </span>
  );
}

export function Empty({ title, children }: { title: string; children?: ReactNode }) {
  return (
    <div className="empty">
      <Icon name="jobs" />
      <strong>{title}</strong>
      <p>{children}</p>
    </div>
  );
}

interface DialogProps {
  title: string;
  onClose(): void;
  /** Called for the Escape key. Preventing the event keeps the dialog open. */
  onCancel?(event: SyntheticEvent): void;
  children: ReactNode;
}

export function Dialog({ title, onClose, onCancel, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} onClose={onClose} onCancel={onCancel} aria-label={title}>
      <h2>{title}</h2>
      {children}
    </dialog>
  );
}
