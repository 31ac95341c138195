import { Session } from '../../web/Session';
import { Brand, Empty, Icon } from '../../web/ui';
import { Invitations } from './Invitations';
import { JobDetail } from './JobDetail';
import { JobList } from './JobList';
import { LostChanges } from './LostChanges';
import { useNotices } from './notices';
import { useRoute } from './route';
import { Teams } from './Teams';

export function App() {
  useNotices();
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
      <Session />
      <main>
        <div className="banners">
          <LostChanges />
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
