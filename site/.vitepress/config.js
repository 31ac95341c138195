import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { slug } from 'github-slugger';

const readPage = (...path) => readFileSync(join('target/pages', ...path), 'utf8');

/** The sections of the manual's index, with the links in their lists and tables. */
function sidebar() {
  const sections = readPage('docs', 'index.md').split(/^## /m).slice(1);
  return sections.map((section, position) => ({
    text: section.split('\n')[0],
    collapsed: position > 0,
    items: [...section.matchAll(/\[([^\]]+)\]\((\/[^)#]+)\)/g)].map(([, text, link]) => ({
      // A text such as "their settings" needs its sentence, so the page's title replaces it.
      text: (/^[a-z]/.test(text) ? /^# (.*)/m.exec(readPage(link))[1] : text).replaceAll('`', ''),
      link,
    })),
  }));
}

/** Renders what GitHub does: diagrams, and braces in inline code. */
function likeGitHub({ renderer: { rules }, utils: { escapeHtml } }) {
  const { fence } = rules;
  rules.fence = (tokens, at, ...rest) =>
    tokens[at].info === 'mermaid'
      ? `<MermaidDiagram source="${escapeHtml(tokens[at].content)}" />`
      : fence(tokens, at, ...rest);
  rules.code_inline = (tokens, at) => `<code v-pre>${escapeHtml(tokens[at].content)}</code>`;
}

export default {
  title: 'Converge',
  description: 'Active-active replicated state for the JVM, on Apache Pekko.',
  base: process.env.SITE_BASE ?? '/',
  srcDir: 'target/pages',
  srcExclude: ['public/**'],
  outDir: 'target/html',
  cacheDir: 'target/cache',
  metaChunk: true,
  ignoreDeadLinks: 'localhostLinks',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: {
    anchor: { slugify: slug },
    attrs: { disable: true },
    // The nearest grammars that the highlighter has.
    languages: ['hcl', 'ini'],
    languageAlias: { hocon: 'hcl', haproxy: 'ini' },
    config: likeGitHub,
  },
  // The search index is one large chunk, which loads on demand.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  themeConfig: {
    nav: [
      { text: 'Get started', link: '/docs/first-entity' },
      { text: 'Manual', link: '/docs/' },
      { text: 'Examples', link: '/examples/' },
      { text: 'CLI options', link: '/docs/cli-options' },
      { text: 'Java API', link: '/api/index.html', target: '_self' },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: { provider: 'local', options: { miniSearch: { searchOptions: { combineWith: 'AND' } } } },
  },
};
