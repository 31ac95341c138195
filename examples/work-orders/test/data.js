// Prepares team North for a test.
import { request } from '../../web/requests.js';

/** @param {string} user @param {boolean} isMember */
export async function setMember(user, isMember) {
  const path = `member/North-${user}`;
  await request('lead', path, { command: 'delete' });
  if (!isMember) return;
  await request('lead', path, { command: 'replace', fields: { team: 'North', user, role: 'worker', accepted: false } });
  await request(user, path, { command: 'patch', fields: { accepted: true } });
}

/** @param {string} id @param {string} title @param {string} assignee */
export function addJob(id, title, assignee) {
  const fields = { team: 'North', title, site: 'Boiler room', due: '2030-03-02', assignee, state: 'open' };
  return request('lead', `job/${id}`, { command: 'patch', fields });
}
