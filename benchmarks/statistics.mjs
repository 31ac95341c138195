// The statistics that the benchmarks report.

/** Returns the middle value, or the upper one of the two in the middle. */
export const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

/** Returns the smallest of the sorted values that `share` of them do not exceed; 0 if there are none. */
export const percentile = (sorted, share) => sorted[Math.ceil(share * sorted.length) - 1] ?? 0;
