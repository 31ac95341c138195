import type { Demo } from '../../web/demo';
import logo from './icon.svg';

/** The users of the demo server, with their initial situation. */
export const USERS = {
  lead: 'Leads team North and assigns its jobs',
  'worker-1': 'Works in team North',
  'worker-2': 'Works in teams North and South',
  'worker-3': 'Has no team, and waits for an invitation',
  'lead-2': 'Leads team South',
};

export const DEMO: Demo = {
  name: 'Work orders',
  logo,
  hint: 'Open two roles in two windows, and take one of them offline.',
  users: USERS,
};
