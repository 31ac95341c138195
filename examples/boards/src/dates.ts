const FORMAT = new Intl.DateTimeFormat('en', { month: 'short', day: 'numeric', hour: 'numeric', minute: '2-digit' });

/** A valid RFC 3339 time can still be unknown to browsers, such as a leap second. */
export function formatTime(time: string) {
  const parsed = Date.parse(time);
  return Number.isNaN(parsed) ? time : FORMAT.format(parsed);
}

/** Uses the device's clock, so this is only a hint. The node's clock decides whether an invitation has expired. */
export const isPast = (time: string) => Date.parse(time) <= Date.now();
