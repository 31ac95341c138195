// Writes one Javadoc of the types in docs/api.txt to target/api. With --modules, only prints the modules that have them.
import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { FILES, ROOT, read, TARGET } from './repository.js';

const OVERVIEW = `<body>The stable Java API. Other packages are internal, and so are the members marked InternalApi.
See also the <a href="../index.html">manual</a>.</body>`;

const lines = new Set(read('docs/api.txt').split('\n'));
const sources = FILES.flatMap((file) => {
  const [, module, directory, type] = /^(.*)\/src\/main\/java\/(.*)\/(.*)\.java$/.exec(file) ?? [];
  return module ? [{ file, module, packageName: directory.replaceAll('/', '.'), type }] : [];
});
const api = sources.filter(({ packageName, type }) => {
  const name = `${packageName}.${type}`;
  return type !== 'package-info' && (lines.has(packageName) || lines.has(name)) && !lines.has(`internal ${name}`);
});
const modules = [...new Set(api.map((source) => source.module))];

if (process.argv[2] === '--modules') {
  console.log(modules.join(','));
} else {
  // A package can span modules, but may be described only once.
  const descriptions = [...new Set(api.map((source) => source.packageName))].flatMap(
    (name) => sources.find(({ packageName, type }) => packageName === name && type === 'package-info') ?? [],
  );
  const classPath = new Set([
    ...modules.map((module) => `${module}/target/classes`),
    ...modules.flatMap((module) => read(`${module}/target/api.classpath`).trim().split(delimiter)),
  ]);
  const title = `Converge ${/<version>(.*?)</.exec(read('pom.xml'))[1]} API`;
  const output = join(TARGET, 'api');
  const overview = join(TARGET, 'overview.html');
  rmSync(output, { recursive: true, force: true });
  mkdirSync(output, { recursive: true });
  writeFileSync(overview, OVERVIEW);
  const options = [
    // The compiler checks the comments.
    ['-quiet', '-notimestamp', '-nohelp', '-Xdoclint:none', '-encoding', 'UTF-8', '-J-XX:TieredStopAtLevel=1'],
    ['-d', output, '-doctitle', title, '-windowtitle', title, '-overview', overview],
    ['-header', '<a href="{@docRoot}/../index.html">Manual</a>'],
    ['-classpath', [...classPath].join(delimiter)],
    [...api, ...descriptions].map((source) => source.file),
  ];
  const javadoc = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin/javadoc') : 'javadoc';
  execFileSync(javadoc, options.flat(), { cwd: ROOT, stdio: 'inherit' });
  // Javadoc links to the type parameters of nested records, but writes no anchors for them.
  for (const name of globSync('**/*.html', { cwd: output })) {
    const page = join(output, name);
    const html = readFileSync(page, 'utf8').replace(/ href="([^":#]*)#(type-param-\w+)"/g, (link, path, id) => {
      const target = path ? join(dirname(page), path) : page;
      return readFileSync(target, 'utf8').includes(` id="${id}"`) ? link : ` href="${path}#"`;
    });
    writeFileSync(page, html);
  }
}
