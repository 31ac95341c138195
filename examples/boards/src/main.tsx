import type { ReactNode } from 'react';
import { start } from '../../web/start';
import { App } from './App';
import { openClient } from './client';
import logo from './icon.svg';
import { PublicBoard } from './PublicBoard';
import { useRoute } from './route';
import './boards.css';

const demo = {
  name: 'Boards',
  logo,
  hint: 'Open two users in two windows, and take one of them offline.',
  users: {
    ann: 'ann@example.com owns two boards',
    bob: 'bob@example.com edits one of them',
    cleo: 'cleo@example.com waits for an invitation',
  },
};

/** A public link looks the same to everybody, and needs no sign-in. */
function Outer({ children }: { children: ReactNode }) {
  const { publicId } = useRoute();
  return publicId ? <PublicBoard key={publicId} id={publicId} /> : children;
}

start({ demo, openClient, App, Outer });
