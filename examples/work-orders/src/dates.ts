const DAY = 86_400_000;
const SHORT = new Intl.DateTimeFormat('en', { weekday: 'short', month: 'short', day: 'numeric', timeZone: 'UTC' });
const NEAR: Record<number, string> = { [-1]: 'Yesterday', 0: 'Today', 1: 'Tomorrow' };

/** Returns the local date, such as `2030-01-31`. */
export const today = () => new Date(Date.now() - new Date().getTimezoneOffset() * 60_000).toISOString().slice(0, 10);

export function formatDate(date: string) {
  const time = Date.parse(date);
  return Number.isNaN(time) ? date : (NEAR[(time - Date.parse(today())) / DAY] ?? SHORT.format(time));
}
