const FORMAT = { month: 'short', day: 'numeric', hour: 'numeric', minute: '2-digit' } as const;

/** A valid RFC 3339 time can still be unknown to browsers, such as a leap second. */
export function formatTime(time: string) {
  const date = new Date(time);
  if (Number.isNaN(date.getTime())) return time;
  const year = date.getFullYear() === new Date().getFullYear() ? undefined : 'numeric';
  return date.toLocaleString('en', { ...FORMAT, year });
}

/** Uses the device's clock, so this is only a hint. The node's clock decides whether an invitation has expired. */
export const isPast = (time: string) => Date.parse(time) <= Date.now();
