import { nameOf } from './demo';
import { Invitations } from './Invitations';
import { JobDetail } from './JobDetail';
import { JobList } from './JobList';
import { useTeams } from './memberships';
import { Refusals } from './Refusals';
import { useRoute } from './route';
import { SignOut } from './SignOut';
import { SyncStatus } from './SyncStatus';
import { Teams } from './Teams';
import { Avatar, Brand, Empty, Icon } from './ui';

export function App() {
  const { user } = useTeams();
  const { isTeams, jobId } = useRoute();
  return (
    <div className="app">
      <header className="masthead">
        <Brand />
      </header>
      <nav aria-label="Pages">
        <a href="#jobs" aria-current={isTeams ? undefined : 'page'}>
          <Icon name="jobs" />
          Jobs
        </a>
        <a href="#teams" aria-current={isTeams ? 'page' : undefined}>
          <Icon name="teams" />
          Teams
        </a>
      </nav>
      <aside aria-label="Session">
        <SyncStatus />
        <a className="account" href="/">
          <Avatar user={user} />
          <span>
            <strong>{nameOf(user)}</strong>
            <small>Switch demo user</small>
          </span>
        </a>
        <SignOut />
      </aside>
      <main>
        <div className="banners">
          <Refusals />
          <Invitations />
        </div>
        {isTeams ? (
          <Teams />
        ) : (
          <div className={jobId ? 'jobs has-selection' : 'jobs'}>
            <JobList selected={jobId} />
            <section className="detail" aria-label="Job">
              {jobId ? (
                <JobDetail key={jobId} id={jobId} />
              ) : (
                <Empty title="Select a job">Its details, photos and note are available offline.</Empty>
              )}
            </section>
          </div>
        )}
      </main>
    </div>
  );
}
