// Light or dark: as the system has it, unless a person chose the other one.

const KEY = 'converge-theme';
const { dataset } = document.documentElement;

function storage() {
  try {
    return localStorage;
  } catch {
    return undefined; // The browser blocks site data; the choice then lasts as long as the page.
  }
}

dataset.theme = storage()?.getItem(KEY) ?? '';

export function toggleTheme() {
  const other = matchMedia('(prefers-color-scheme: dark)').matches ? 'light' : 'dark';
  dataset.theme = dataset.theme === other ? '' : other;
  storage()?.setItem(KEY, dataset.theme);
}
