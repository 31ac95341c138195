const DAY = 86_400_000;
const SHORT = { weekday: 'short', month: 'short', day: 'numeric', timeZone: 'UTC' } as const;
const NEAR: Record<number, string> = { [-1]: 'Yesterday', 0: 'Today', 1: 'Tomorrow' };

/** Returns the local date, such as `2030-01-31`. */
export const today = () => new Date(Date.now() - new Date().getTimezoneOffset() * 60_000).toISOString().slice(0, 10);

export function formatDate(date: string) {
  const time = Date.parse(date);
  if (Number.isNaN(time)) return date;
  const year = date.startsWith(today().slice(0, 4)) ? undefined : 'numeric';
  return NEAR[(time - Date.parse(today())) / DAY] ?? new Date(time).toLocaleDateString('en', { ...SHORT, year });
}
