import { useQuery } from '@converge/edge/react';
import { useState } from 'react';
import { Avatar, Empty, Icon } from '../../web/ui';
import { Due } from './Due';
import { type Job, type JobView, keysOf, STATES } from './documents';
import { JobForm } from './JobForm';
import { useTeams } from './memberships';
import { jobLink } from './route';

const PAGE = 50;

export function JobList({ selected }: { selected?: string }) {
  const { teams, ledTeams } = useTeams();
  const { rows, isComplete } = useQuery({ type: 'job', limit: 1 });
  const [isAdding, setAdding] = useState(false);
  return (
    <section className="list" aria-label="Jobs">
      <header className="heading">
        <div>
          <h1>{ledTeams.length ? 'Jobs' : 'My jobs'}</h1>
          <p className="muted">{teams.map((team) => `Team ${team}`).join(' · ') || 'No team'}</p>
        </div>
        {ledTeams.length > 0 && (
          <button type="button" className="primary" onClick={() => setAdding(true)}>
            <Icon name="plus" />
            New job
          </button>
        )}
      </header>
      {keysOf(STATES).map((state) => (
        <Group key={state} state={state} selected={selected} />
      ))}
      {!rows.length && (
        <Empty title={isComplete ? 'No jobs' : 'Waiting for the first sync'}>
          Jobs appear here when they are assigned to you.
        </Empty>
      )}
      {isAdding && <JobForm onClose={() => setAdding(false)} />}
    </section>
  );
}

function Group({ state, selected }: { state: Job['state']; selected?: string }) {
  const [limit, setLimit] = useState(PAGE);
  const { rows } = useQuery({ type: 'job', where: { 'fields.state': state }, orderBy: 'fields.due', limit });
  if (!rows.length) return null;
  const isFull = rows.length === limit;
  return (
    <section className="group" data-state={state}>
      <h2>
        <span className="dot" />
        {STATES[state]}
        <span className="count">{isFull ? `${limit}+` : rows.length}</span>
      </h2>
      <ul>
        {rows.map((job) => (
          <JobCard key={job.id} job={job} isSelected={job.id === selected} />
        ))}
      </ul>
      {isFull && (
        <button type="button" onClick={() => setLimit(limit + PAGE)}>
          Show more
        </button>
      )}
    </section>
  );
}

function JobCard({ job, isSelected }: { job: JobView; isSelected: boolean }) {
  const { title, site, due, state, assignee, photos = [] } = job.value.fields;
  return (
    <li>
      <a className="job" href={jobLink(job.id)} aria-current={isSelected}>
        <strong>{title}</strong>
        <Avatar user={assignee} />
        <span className="muted">{site}</span>
        <span className="facts">
          <Due due={due} state={state} />
          {photos.length > 0 && (
            <span className="fact" title="Photos">
              <Icon name="camera" />
              {photos.length}
            </span>
          )}
          {job.pending > 0 && (
            <span className="fact unsent">
              <Icon name="clock" />
              Not synced
            </span>
          )}
        </span>
      </a>
    </li>
  );
}
