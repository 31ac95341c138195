// The statistics that the benchmarks report.

/** Returns the middle value, or the upper one of the two in the middle. */
export const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

/** Returns the smallest of the sorted values that `share` of them do not exceed; 0 if there are none. */
export const percentile = (sorted, share) => sorted[Math.ceil(share * sorted.length) - 1] ?? 0;

/** Returns the sorted ratios of one figure in two sides' turns, round by round. */
export const ratios = (ours, theirs, figure) =>
  ours.map((turn, round) => turn[figure] / theirs[round][figure]).toSorted((a, b) => a - b);

/** Returns whether all of some sorted ratios are below 1, and their median by more than half their range. */
export const hasLost = (sorted) => sorted.at(-1) < 1 && 1 - median(sorted) > (sorted.at(-1) - sorted[0]) / 2;
