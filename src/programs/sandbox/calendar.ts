/**
 * The calendar time at which generated runs of programs start: 2026-01-01, the same as for the Kubernetes models. It is
 * not 0, because programs treat times near 0 as "never", and libraries reject tokens and dates from that era.
 */
export const CALENDAR_START_MS = 1_767_225_600_000;
