import { useClient } from '@converge/edge/react';
import { useId, useState } from 'react';
import { Form } from '../../web/Form';
import type { Failure } from '../../web/Toasts';
import { Dialog } from '../../web/ui';
import { today } from './dates';
import type { JobView } from './documents';
import { useTeams } from './memberships';
import { jobLink } from './route';

const LABELS = { title: 'Title', site: 'Site', due: 'Due date' } as const;
const NAMES = ['title', 'site', 'due'] as const;

const errorAt = (name: string, failure?: Failure) => failure?.errors?.find(({ path }) => path === `/${name}`)?.message;

/** Creates a job, or edits the given one. */
export function JobForm({ job, onClose }: { job?: JobView; onClose: () => void }) {
  const client = useClient();
  const { ledTeams } = useTeams();
  const formId = useId();
  const [initial] = useState(() => {
    const { title = '', site = '', due = today() } = job?.value.fields ?? {};
    return { title, site, due };
  });
  const [draft, setDraft] = useState(initial);
  const [team, setTeam] = useState(ledTeams[0] ?? '');
  const [failure, setFailure] = useState<Failure>();

  async function save() {
    const id = job?.id ?? crypto.randomUUID();
    const fields = { ...draft, title: draft.title.trim() };
    // Writing only the edited fields preserves concurrent edits of the others.
    const edited = NAMES.filter((name) => fields[name] !== initial[name]).map((name) => [name, fields[name]]);
    try {
      if (!job) await client.document('job', id).replace({ ...fields, team, assignee: '', state: 'open' });
      else if (edited.length) await client.document('job', id).patch(Object.fromEntries(edited));
      location.hash = jobLink(id);
      onClose();
    } catch (error) {
      setFailure(error as Failure);
      // The form shows the errors that belong to no field.
      if (!NAMES.some((name) => errorAt(name, error as Failure))) throw error;
    }
  }

  return (
    <Dialog title={job ? 'Edit job' : 'New job'} onClose={onClose}>
      <Form onSubmit={save}>
        {NAMES.map((name) => (
          <div key={name}>
            <label className="field">
              {LABELS[name]}
              <input
                type={name === 'due' ? 'date' : 'text'}
                value={draft[name]}
                aria-invalid={Boolean(errorAt(name, failure))}
                aria-describedby={formId + name}
                onChange={(event) => setDraft({ ...draft, [name]: event.target.value })}
              />
            </label>
            <p className="error" id={formId + name} aria-live="polite">
              {errorAt(name, failure)}
            </p>
          </div>
        ))}
        {!job && ledTeams.length > 1 && (
          <label className="field">
            Team
            <select value={team} onChange={(event) => setTeam(event.target.value)}>
              {ledTeams.map((name) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </label>
        )}
        <div className="actions">
          <button type="button" onClick={onClose}>
            Cancel
          </button>
          <button type="submit" className="primary">
            Save
          </button>
        </div>
      </Form>
    </Dialog>
  );
}
