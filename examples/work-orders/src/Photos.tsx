import type { FileRef, TypedDocument } from '@converge/edge';
import { useFile } from '@converge/edge/react';
import type { ChangeEvent } from 'react';
import { useAttempt, useToast } from '../../web/Toasts';
import { Icon } from '../../web/ui';
import type { Job } from './documents';

const PLACEHOLDERS = { none: '', loading: 'Loading…', waiting: 'Not available yet', failed: 'Cannot be loaded' };

/** A file's media type comes from its name, and says nothing about its content. */
async function isImage(file: File) {
  const image = await createImageBitmap(file).catch(() => undefined);
  image?.close();
  return Boolean(image);
}

export function Photos({ job, photos }: { job: TypedDocument<Job>; photos: readonly FileRef[] }) {
  const attempt = useAttempt();
  const toast = useToast();
  async function add({ target }: ChangeEvent<HTMLInputElement>) {
    const chosen = Array.from(target.files ?? []);
    target.value = ''; // lets the user choose the same file again
    const files: File[] = [];
    for (const file of chosen) {
      if (await isImage(file)) files.push(file);
      else toast(`“${file.name}” is empty, damaged or not an image.`);
    }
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
  const name = photo.name ?? 'photo';
  const remove = () => confirm(`Remove “${name}” for the whole team?`) && attempt(() => job.detach('photos', photo));
  return (
    <figure>
      <Picture job={job} photo={photo} />
      <button type="button" aria-label={`Remove ${name}`} onClick={remove}>
        <Icon name="close" />
      </button>
    </figure>
  );
}

export function Picture({ job, photo }: { job: TypedDocument<Job>; photo: FileRef }) {
  const file = useFile(job, photo);
  if (file.status !== 'ready') return <span title={file.error?.message}>{PLACEHOLDERS[file.status]}</span>;
  return (
    <a href={file.url} target="_blank" rel="noreferrer">
      <img src={file.url} alt={photo.name ?? 'photo'} />
    </a>
  );
}
