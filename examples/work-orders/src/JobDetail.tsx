import type { TypedDocument } from '@converge/edge';
import { useDocument, usePresence } from '@converge/edge/react';
import { useState } from 'react';
import { nameOf } from '../../web/demo';
import { useAttempt } from '../../web/Toasts';
import { Avatar, Empty, Icon } from '../../web/ui';
import { Due } from './Due';
import { type Job, type JobView, keysOf, STATES } from './documents';
import { JobForm } from './JobForm';
import { useTeams } from './memberships';
import { Note } from './Note';
import { Photos } from './Photos';

export function JobDetail({ id }: { id: string }) {
  const [view, job] = useDocument('job', id);
  const isPresent = !view.value.deleted && view.value.fields.team !== undefined;
  return (
    <div className="page">
      <a className="back" href="#jobs">
        <Icon name="back" />
        All jobs
      </a>
      {isPresent ? (
        <Details view={view} job={job} />
      ) : (
        <>
          <h1 className="eyebrow">Job</h1>
          <Empty title="This job is not on this device">It may have been deleted or assigned to someone else.</Empty>
        </>
      )}
    </div>
  );
}

function Details({ view, job }: { view: JobView; job: TypedDocument<Job> }) {
  const attempt = useAttempt();
  const { ledTeams, usersOf } = useTeams();
  const [isEditing, setEditing] = useState(false);
  const { team = '', title, site, due, state, assignee = '', photos = [] } = view.value.fields;
  const isLead = ledTeams.includes(team);
  const assign = (assignee: string) => attempt(() => job.patch({ assignee }));
  const remove = () =>
    attempt(async () => {
      if (!confirm(`Delete “${title}” for the whole team?`)) return;
      await job.delete();
      location.hash = '#jobs';
    });
  return (
    <>
      <header className="heading">
        <div>
          <p className="eyebrow">Team {team}</p>
          <h1 className="title">{title}</h1>
          <p className="facts">
            {site && (
              <span className="fact">
                <Icon name="pin" />
                {site}
              </span>
            )}
            <Due due={due} state={state} />
          </p>
        </div>
        {isLead && (
          <div className="actions">
            <button type="button" onClick={() => setEditing(true)}>
              Edit
            </button>
            <button type="button" onClick={remove}>
              Delete
            </button>
          </div>
        )}
      </header>
      <div className="controls">
        <fieldset className="field">
          <legend>Status</legend>
          <div className="segments">
            {keysOf(STATES).map((next) => (
              <button
                type="button"
                key={next}
                data-state={next}
                aria-pressed={next === state}
                onClick={() => next !== state && attempt(() => job.patch({ state: next }))}
              >
                <span className="dot" />
                {STATES[next]}
              </button>
            ))}
          </div>
        </fieldset>
        <label className="field">
          Assignee
          <select value={assignee} disabled={!isLead} onChange={(event) => assign(event.target.value)}>
            {[...new Set(['', ...usersOf(team), assignee])].map((user) => (
              <option key={user} value={user}>
                {nameOf(user)}
              </option>
            ))}
          </select>
        </label>
      </div>
      <section className="part">
        <h2>Photos</h2>
        <Photos job={job} photos={photos} />
      </section>
      <section className="part">
        <h2>Shared note</h2>
        <Viewers job={job} />
        <Note id={view.id} />
      </section>
      {isEditing && <JobForm job={view} onClose={() => setEditing(false)} />}
    </>
  );
}

/** Shows the other users who have this job open. */
function Viewers({ job }: { job: TypedDocument<Job> }) {
  const { user } = useTeams();
  const { peers } = usePresence(job);
  const others = [...new Set(peers.map((peer) => peer.user))].filter((it) => it && it !== user);
  if (!others.length) return null;
  return (
    <p className="viewers">
      Also here
      {others.map((other) => (
        <Avatar key={other} user={other} />
      ))}
    </p>
  );
}
