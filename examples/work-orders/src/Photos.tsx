import type { FileRef, TypedDocument } from '@converge/edge';
import { useFile } from '@converge/edge/react';
import type { ChangeEvent } from 'react';
import { useAttempt } from '../../web/Toasts';
import { Icon } from '../../web/ui';
import type { Job } from './documents';

const PLACEHOLDERS = { none: '', loading: 'Loading…', waiting: 'Not available yet', failed: 'Cannot be loaded' };

export function Photos({ job, photos }: { job: TypedDocument<Job>; photos: readonly FileRef[] }) {
  const attempt = useAttempt();
  async function add({ target }: ChangeEvent<HTMLInputElement>) {
    const files = Array.from(target.files ?? []);
    target.value = ''; // lets the user choose the same file again
    for (const file of files) await attempt(() => job.attach('photos', file));
  }
  return (
    <div className="photos">
      {photos.map((photo) => (
        <Photo key={photo.id} job={job} photo={photo} />
      ))}
      <label className="add-photo">
        <Icon name="camera" />
        Add photo
        <input type="file" accept="image/*" multiple onChange={add} />
      </label>
    </div>
  );
}

function Photo({ job, photo }: { job: TypedDocument<Job>; photo: FileRef }) {
  const attempt = useAttempt();
  const file = useFile(job, photo);
  const name = photo.name ?? 'photo';
  return (
    <figure>
      {file.status === 'ready' ? (
        <a href={file.url} target="_blank" rel="noreferrer">
          <img src={file.url} alt={name} />
        </a>
      ) : (
        <span title={file.error?.message}>{PLACEHOLDERS[file.status]}</span>
      )}
      <button type="button" aria-label={`Remove ${name}`} onClick={() => attempt(() => job.detach('photos', photo))}>
        <Icon name="close" />
      </button>
    </figure>
  );
}
