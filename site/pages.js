// Collects the README and all that it links to, directly or not, in target/pages. Linked sources and directories get
// pages too, so the site needs no hosted repository.
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, extname, join, posix } from 'node:path';
import { FILES, REDIRECTS, ROOT, read, TARGET } from './repository.js';

const PAGES = join(TARGET, 'pages');
const BINARY = /\.(png|svg|jpg|gif|gz|zip|jar|xlsx)$/;
const LANGUAGES = {
  conf: 'hocon',
  java: 'java',
  js: 'js',
  json: 'json',
  ts: 'ts',
  tsx: 'tsx',
  xml: 'xml',
  yaml: 'yaml',
};
const MAX_HIGHLIGHTED_LENGTH = 30_000;
/** The files of a larger directory are only named, or the site would contain the whole repository. */
const MAX_LINKED_FILES = 6;
/** Code comes first, so that what looks like a link in it is skipped. */
const CODE_OR_LINK = /(`+)[\s\S]*?\1|(\]\(|<img src=")(?![a-z]+:|#)([^)"#\s]+)/g;

/** The URL of each path that the site has. */
const urls = new Map();

function write(page, text) {
  mkdirSync(dirname(join(PAGES, page)), { recursive: true });
  writeFileSync(join(PAGES, page), text);
}

/** Adds a file or directory to the site, and returns its URL. */
function include(path) {
  if (FILES.includes(posix.join(path, 'README.md'))) return include(posix.join(path, 'README.md'));
  // Some hosts hide names that begin with a dot.
  const url = path.endsWith('.md') || BINARY.test(path) ? `/${path}` : `/source/${path.replaceAll('.', '_')}.md`;
  urls.set(path, url.replace(/README\.md$/, 'index.md'));
  return urls.get(path);
}

const markdown = (path) =>
  read(path).replace(CODE_OR_LINK, (all, code, opening, link) =>
    code ? all : opening + include(posix.join(posix.dirname(path), link).replace(/\/$/, '')),
  );

function source(path) {
  const text = read(path).trimEnd();
  const language = (text.length <= MAX_HIGHLIGHTED_LENGTH && LANGUAGES[extname(path).slice(1)]) || 'text';
  return `~~~~~~${language}\n${text}\n~~~~~~`;
}

function listing(path) {
  const names = FILES.filter((file) => file.startsWith(`${path}/`)).map((file) => file.slice(path.length + 1));
  if (names.length === 0)
    throw new Error(`A page links to ${path}, which Git does not track. Add it, or correct the link.`);
  if (names.length <= MAX_LINKED_FILES)
    return names.map((name) => `- [${name}](${include(`${path}/${name}`)})`).join('\n');
  const entries = new Set(names.map((name) => `- \`${name.replace(/\/.*/, '/')}\``));
  return `Read these files in a checkout:\n\n${[...entries].join('\n')}`;
}

rmSync(PAGES, { recursive: true, force: true });
include('README.md');
for (const [old, target, anchor] of REDIRECTS) {
  const page = include(target).replace(/\.md$/, '.html');
  const url = posix.relative('/docs', page) + anchor;
  write(
    `public/${old.replace(/\.md$/, '.html')}`,
    `<!DOCTYPE html>\n<meta http-equiv="refresh" content="0; url=${url}">\n<title>Moved</title>\n<a href="${url}">This page has moved.</a>\n`,
  );
}
for (const [path, url] of urls) {
  if (BINARY.test(path)) {
    cpSync(join(ROOT, path), join(PAGES, 'public', url));
  } else if (path.endsWith('.md')) {
    write(url, (path.startsWith('docs/') ? '' : '---\nsearch: false\n---\n\n') + markdown(path));
  } else {
    const head = `---\nsearch: false\naside: false\nnext: false\n---\n\n# ${posix.basename(path)}\n\n\`${path}\``;
    write(url, `${head}\n\n${FILES.includes(path) ? source(path) : listing(path)}\n`);
  }
}
cpSync(join(TARGET, 'cli-options.md'), join(PAGES, 'docs', 'cli-options.md'));
// Debian's javadoc links its scripts instead of copying them.
cpSync(join(TARGET, 'api'), join(PAGES, 'public/api'), { recursive: true, dereference: true });
